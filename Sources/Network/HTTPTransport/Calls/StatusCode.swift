/// A gRPC status code, as defined in gRPC's `doc/statuscodes.md`.
public struct StatusCode: RawRepresentable, Hashable, Sendable, CustomStringConvertible {
  public var rawValue: Int

  public init(rawValue: Int) { self.rawValue = rawValue }

  public static let ok = StatusCode(rawValue: 0)
  public static let cancelled = StatusCode(rawValue: 1)
  public static let unknown = StatusCode(rawValue: 2)
  public static let invalidArgument = StatusCode(rawValue: 3)
  public static let deadlineExceeded = StatusCode(rawValue: 4)
  public static let notFound = StatusCode(rawValue: 5)
  public static let alreadyExists = StatusCode(rawValue: 6)
  public static let permissionDenied = StatusCode(rawValue: 7)
  public static let resourceExhausted = StatusCode(rawValue: 8)
  public static let failedPrecondition = StatusCode(rawValue: 9)
  public static let aborted = StatusCode(rawValue: 10)
  public static let outOfRange = StatusCode(rawValue: 11)
  public static let unimplemented = StatusCode(rawValue: 12)
  public static let internalError = StatusCode(rawValue: 13)
  public static let unavailable = StatusCode(rawValue: 14)
  public static let dataLoss = StatusCode(rawValue: 15)
  public static let unauthenticated = StatusCode(rawValue: 16)

  private static let names = [
    "OK", "Canceled", "Unknown", "InvalidArgument", "DeadlineExceeded", "NotFound",
    "AlreadyExists", "PermissionDenied", "ResourceExhausted", "FailedPrecondition", "Aborted",
    "OutOfRange", "Unimplemented", "Internal", "Unavailable", "DataLoss", "Unauthenticated",
  ]

  /// The name in the spelling of grpc-go, which metrics use as a label: `OK`, `NotFound`, ….
  public var description: String {
    Self.names.indices.contains(rawValue) ? Self.names[rawValue] : "Code(\(rawValue))"
  }
}

public struct CallStatus: Error, Hashable, Sendable, CustomStringConvertible {
  public var code: StatusCode
  /// The error message, which may be any Unicode string. The transport percent-encodes it.
  public var message: String

  public init(code: StatusCode, message: String) {
    self.code = code
    self.message = message
  }

  public init(_ code: StatusCode, _ message: String = "") {
    self.code = code
    self.message = message
  }

  public static let ok = CallStatus(.ok)

  /// `rpc error: code = NotFound desc = …`, as grpc-go prints it.
  public var description: String { "rpc error: code = \(code) desc = \(message)" }
}
