import KeelsonKubernetesRecordings
import KeelsonPrimitives

@testable import KeelsonAPIMachinery
@testable import KeelsonDocuments
@testable import KeelsonRequests

extension Recordings {
  /// Returns how an error differs from the recorded one.
  static func difference(refusal wanted: Value, _ found: APIError?) -> ByteString? {
    guard let found else { return "it is taken" }
    if wanted.number("code") != Int64(found.code) { return "\(found.code): \(found.message)" }
    if wanted.string("reason") != found.reason { return "\(found.reason): \(found.message)" }
    let causes = (found.details?.causes ?? []).map {
      masked("\($0.reason.rawValue) \($0.field) \($0.message)")
    }
    let wantedCauses = (wanted.list("causes") + wanted.list("details", "causes")).map {
      masked("\($0.string("reason")) \($0.string("field")) \($0.string("message"))")
    }
    let (ours, theirs) = (masked(found.message), masked(wanted.string("message")))
    if ours == theirs, causes == wantedCauses { return nil }
    // Go iterates over maps in random order.
    if causes.count > 1, causes.sorted() == wantedCauses.sorted(),
      ours.utf8.count == theirs.utf8.count
    {
      return nil
    }
    return difference(ours, theirs) ?? "\(causes), not \(wantedCauses)"
  }
}

extension RecordedExchange {
  var query: QueryParameters { QueryParameters(queryText) }
}
