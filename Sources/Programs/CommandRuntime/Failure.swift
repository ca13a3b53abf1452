internal import Glibc
internal import KeelsonClient
internal import KeelsonKubernetesConnection

/// The exit codes, which are the same as etcdctl's.
package enum ExitStatus: Int32, Sendable {
  /// A request failed.
  case error = 1
  /// The connection failed.
  case badConnection = 2
  /// Standard input is invalid.
  case invalidInput = 3
  /// A flag's value, or the output format, is not supported.
  case badFeature = 4
  /// The server canceled a stream, or a lock or lease was lost while a command ran.
  case interrupted = 5
  /// A file cannot be read or written.
  case inputOutput = 6
  /// The arguments are invalid for the command.
  case badArguments = 128
}

/// A command's error: what has failed, why, what to do about it, and the exit status.
package struct Failure: Error, Equatable {
  package var status: ExitStatus
  package var message: String
  /// Printed on a line of its own, because scripts match the wording of many messages.
  package var advice: Advice?
  /// The error that led to this one. Equality ignores it.
  package var cause: (any Error)?

  /// - Parameter advice: by default that of the cause.
  package init(
    _ status: ExitStatus, _ message: String, cause: (any Error)? = nil, advice: Advice? = nil
  ) {
    self.status = status
    self.message = message
    self.cause = cause
    self.advice = advice ?? (cause as? any AdvisingError)?.advice
  }

  /// Returns the failure for the current `errno` of a file operation.
  package static func ofSystem(_ path: String) -> Failure {
    Failure(.inputOutput, "\(path): \(unsafe String(cString: strerror(errno)).lowercased())")
  }

  package static func badArguments(_ message: String) -> Failure { Failure(.badArguments, message) }

  /// Returns the failure for missing or surplus arguments, which leads to the command's help.
  package static func usage(_ message: String) -> Failure {
    Failure(.badArguments, message, advice: .usage)
  }

  /// Maps any error that a command throws to a message, an exit status and advice.
  package init(_ error: any Error) {
    switch error {
    case let failure as Failure: self = failure
    case let error as KeelsonError:
      let status: ExitStatus =
        switch error.code {
        case .invalidConfiguration: .badArguments
        case .file: .inputOutput
        // etcdctl authenticates while it connects, so it reports this as a connection error.
        case .authenticationFailed: .badConnection
        default: .error
        }
      self.init(status, error.message, cause: error)
    case let error as ConnectionError where error.kind != .other:
      self.init(
        error.kind == .file ? .inputOutput : .badConnection, error.description, cause: error)
    default: self.init(.error, "\(error)", cause: error)
    }
  }

  package static func == (one: Failure, other: Failure) -> Bool {
    one.status == other.status && one.message == other.message && one.advice == other.advice
  }
}

extension Failure: AdvisingError {}
