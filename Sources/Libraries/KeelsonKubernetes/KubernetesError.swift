internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives

/// Why a request has failed.
public struct KubernetesError: Error, Hashable, Sendable, CustomStringConvertible {
  /// The HTTP status, such as 404 or 409; nil if the error is not from the server.
  public private(set) var status: Int?
  /// The reason in the server's `Status`, such as `AlreadyExists`; otherwise empty.
  public private(set) var reason = ""
  public let message: String

  public var description: String { message + (status.map { " (status \($0))" } ?? "") }

  init(_ message: String) { self.message = message }

  init(status: Int, _ body: Value) {
    message = String(Status(body).message)
    (self.status, reason) = (status, String(Status(body).reason))
  }
}
