public import KeelsonAPIMachinery
internal import KeelsonDocuments
public import KeelsonPrimitives
public import KeelsonRequests

extension APIError {
  /// Returns the `Status` body of the error response.
  /// - Parameter next: for an expired continue token, the token with which the list can be continued.
  public func responseBody(_ form: ResponseFormat, next: ContinueToken? = nil) -> Bytes {
    var status = status
    if let next, case .object(var members) = status {
      members["metadata"] = .object(["continue": .string(next.text)])
      status = .object(members)
    }
    return form.responseBody(status)
  }

  /// The error for a `resourceVersion` that the store has not reached yet.
  public static func tooLargeRevision(_ revision: Revision, current: Revision) -> APIError {
    var details = Details()
    details.causes = [FieldError(.revisionTooLarge, "", "Too large resource version")]
    details.retryAfterSeconds = 1
    return APIError(
      504, "Timeout", "Timeout: Too large resource version: \(revision), current: \(current)",
      details)
  }

  /// The error for a list at a compacted revision.
  public static let expiredList = APIError(
    410, "Expired", "The resourceVersion for the provided list is too old.")

  /// The error for a continue token whose revision has been compacted.
  public static let expiredContinue = APIError(
    410, "Expired",
    "The provided continue parameter is too old to display a consistent list result. You can start a new list "
      + "without the continue parameter, or use the continue token in this response to retrieve the remainder of the "
      + "results. Continuing with the provided token results in an inconsistent list - objects that were created, "
      + "modified, or deleted between the time the first chunk was returned and now may show up in the list."
  )

  /// The error for a watch from a compacted revision.
  /// - Parameter oldest: the oldest available revision.
  public static func expiredWatch(_ revision: Revision, oldest: Revision) -> APIError {
    APIError(410, "Expired", "too old resource version: \(revision) (\(oldest))")
  }
}
