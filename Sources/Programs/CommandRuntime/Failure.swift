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

/// A command's error: a one-line message, and the exit status.
package struct Failure: Error, Equatable {
  package var status: ExitStatus
  package var message: String

  package init(_ status: ExitStatus, _ message: String) {
    self.status = status
    self.message = message
  }

  /// Returns the failure for the current `errno` of a file operation.
  package static func ofSystem(_ path: String) -> Failure {
    Failure(.inputOutput, "\(path): \(unsafe String(cString: strerror(errno)).lowercased())")
  }

  package static func badArguments(_ message: String) -> Failure { Failure(.badArguments, message) }

  /// Maps any error that a command throws to a message and an exit status.
  package init(_ error: any Error) {
    switch error {
    case let failure as Failure: self = failure
    case let error as KeelsonError:
      switch error.code {
      case .invalidConfiguration: self.init(.badArguments, error.message)
      case .file: self.init(.inputOutput, error.message)
      // etcdctl authenticates while it connects, so it reports this as a connection error.
      case .authenticationFailed: self.init(.badConnection, error.message)
      default: self.init(.error, error.message)
      }
    case let error as ConnectionError where error.kind != .other:
      self.init(error.kind == .file ? .inputOutput : .badConnection, error.description)
    default: self.init(.error, "\(error)")
    }
  }
}
