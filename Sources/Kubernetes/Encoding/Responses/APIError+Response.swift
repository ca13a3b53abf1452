public import APIMachinery
internal import Documents
public import Primitives
public import Requests

extension APIError {
  /// The body that tells a client of the refusal.
  /// - Parameter next: where a list may go on that has become too old; nil if it is no such refusal.
  public func responseBody(_ form: ResponseFormat, next: ContinueToken? = nil) -> Bytes {
    var status = status
    if let next, case .object(var members) = status {
      members["metadata"] = .object(["continue": .string(next.text)])
      status = .object(members)
    }
    return form.responseBody(status)
  }

  /// A revision is asked for that the store has not reached.
  public static func tooLargeRevision(_ revision: Revision, current: Revision) -> APIError {
    var details = Details()
    details.causes = [FieldError(.revisionTooLarge, "", "Too large resource version")]
    details.retryAfterSeconds = 1
    return APIError(
      504, "Timeout", "Timeout: Too large resource version: \(revision), current: \(current)",
      details)
  }

  /// A list at a revision that the store no longer has.
  public static let expiredList = APIError(
    410, "Expired", "The resourceVersion for the provided list is too old.")

  /// The rest of a list whose revision the store no longer has; the answer says where it may go on.
  public static let expiredContinue = APIError(
    410, "Expired",
    "The provided continue parameter is too old to display a consistent list result. You can start a new list "
      + "without the continue parameter, or use the continue token in this response to retrieve the remainder of the "
      + "results. Continuing with the provided token results in an inconsistent list - objects that were created, "
      + "modified, or deleted between the time the first chunk was returned and now may show up in the list."
  )

  /// A watch from a revision that the store no longer has.
  /// - Parameter oldest: the oldest one that it has.
  public static func expiredWatch(_ revision: Revision, oldest: Revision) -> APIError {
    APIError(410, "Expired", "too old resource version: \(revision) (\(oldest))")
  }
}
