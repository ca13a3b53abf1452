internal import Synchronization

/// The kinds of requests that overload a member.
enum HeavyRequest: String, Sendable, CaseIterable {
  case list = "a list of all keys"
  case unreadList = "a list of all keys that is not read"
  case watch = "5,000 watches of a key, and an event for each"
  case unreadWatch = "a watch of all keys whose events are not read"
  case connection = "3,000 connections without requests"
  case transaction = "a transaction with 128 puts of 10 KiB"
  case creation = "a transaction that creates 100 keys"
  case deletion = "the deletion of 20,000 keys"
  case compaction = "a compaction"
  case lease = "a lease that is granted and revoked"
  case put = "a put of 1.5 MB"
  case longPut = "a put that is too long"
  case snapshot = "a snapshot that is read slowly"
  case openPut = "a put of 1.4 MB whose end is not sent"
  case longHeader = "a get with a header field of 40 KB"
  case objectList = "Kubernetes API: a list of 100 MB, as JSON with gzip or as protobuf"
  case unreadObjectList = "the same list, not read"
  case objectWatch = "200 watches of Secrets, and an event for each"
  case unreadObjectWatch = "a watch of ConfigMaps whose events are not read"
  case object = "a change with a body of 3 MB"
  case longObject = "a body that is too long"
  case openObject = "a body of 3 MB whose end is not sent"
  case patch = "a patch with 10,000 operations"
  case token = "a wrong token of 30 KB"
}

/// Thread-safe counts of the outcomes of heavy requests, by kind.
final class HeavyRequestCounts: Sendable {
  private struct Counts {
    var responses = 0
    /// Counts by response status or error description.
    var refusals: [String: Int] = [:]
  }

  private let counts = Mutex<[HeavyRequest: Counts]>([:])

  func recordResponse(_ request: HeavyRequest) {
    counts.withLock { $0[request, default: Counts()].responses += 1 }
  }

  /// Records a request that was not served.
  func note(_ request: HeavyRequest, refused reason: String) {
    counts.withLock { $0[request, default: Counts()].refusals[reason, default: 0] += 1 }
  }

  /// Returns a kind's table row: the number of responses, and the rejections by reason.
  func row(_ request: HeavyRequest) -> [String] {
    let counts = counts.withLock { $0[request] } ?? Counts()
    let refusals = counts.refusals.sorted { ($1.value, $0.key) < ($0.value, $1.key) }
      .map { "\($0.value) × \($0.key)" }
    return [
      request.rawValue, "\(counts.responses)",
      refusals.isEmpty ? "–" : refusals.joined(separator: ", "),
    ]
  }
}
