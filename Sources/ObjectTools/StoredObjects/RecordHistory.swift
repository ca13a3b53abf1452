package import KeelsonDocuments
package import KeelsonPrimitives
public import KeelsonSerialization

/// The versions of a store's records: in a running store, a snapshot or a backup.
///
/// In all methods, a key that ends with a slash is a prefix.
package protocol RecordHistory {
  /// Returns how far back the history reaches, and why.
  func reach() async throws -> HistoryReach

  /// Passes the versions of some keys to `body`, oldest first for each key.
  /// - Returns: the revision up to which the history is compacted, or zero.
  @discardableResult
  func forEachVersion(of keys: [Bytes], _ body: (RecordVersion) throws -> Void) async throws
    -> Revision

  /// Passes the changes below a prefix in a range of revisions to `body`, in order.
  func forEachChange(
    below prefix: Bytes, in revisions: ClosedRange<Revision>, _ body: (StoredRecord) -> Void)
    async throws

  /// Passes the writes to some keys to `body`, oldest first for each key. An author can cost a
  /// request for each wanted write.
  ///
  /// A member finds them in its index. Other histories read all writes of the period.
  /// - Parameter keys: none of them may cover another.
  /// - Parameter last: nil, or a revision in the future, for all that the history has.
  /// - Returns: the last revision that was read.
  func forEachWrite(
    of keys: [Bytes], after start: Revision, through last: Revision?,
    where isWanted: (StoredRecord) -> Bool,
    body: (_ record: StoredRecord, _ author: ChangeAuthor?) throws -> Void
  ) async throws -> Revision

  /// Returns the records of some keys at a revision, or in the last state for nil.
  func records(
    at keys: [Bytes], revision: Revision?, where isWanted: (StoredRecord) -> Bool
  ) async throws -> [StoredRecord]

  /// Like `records`, but it may leave out those that have not been written or deleted since.
  func replacedRecords(
    at keys: [Bytes], since revision: Revision, where isWanted: (StoredRecord) -> Bool
  ) async throws -> [StoredRecord]

  /// Returns the revision of a moment, or nil if the history does not reach back that far.
  func revision(at moment: PastMoment) async throws -> Revision?

  /// Returns whether it is known when a revision was written. etcd does not record that.
  func hasTime(of revision: Revision) async throws -> Bool
}

extension RecordHistory {
  package func hasTime(of revision: Revision) async throws -> Bool { false }

  package func replacedRecords(
    at keys: [Bytes], since revision: Revision, where isWanted: (StoredRecord) -> Bool
  ) async throws -> [StoredRecord] {
    try await records(at: keys, revision: revision, where: isWanted)
  }
}

package struct RecordVersion {
  /// Its value is empty for a deletion.
  package var record: StoredRecord
  /// The number of writes since the key was created; 0 for a deletion.
  package var number: Int64
  /// Whether it was written before the last compaction.
  package var isCompacted: Bool
  /// The time since 1970 by which it was written, if that is known.
  package var time: Duration?
  package var author: ChangeAuthor?

  package init(
    _ record: StoredRecord, number: Int64, isCompacted: Bool, time: Duration? = nil,
    author: ChangeAuthor?
  ) {
    (self.record, self.number, self.author) = (record, number, author)
    (self.isCompacted, self.time) = (isCompacted, time)
  }
}

/// An author in the JSON of the history API.
extension ChangeAuthor {
  package init?(_ value: Value?) {
    guard let value else { return nil }
    self.init(
      user: value.string("user"), impersonator: value.string("impersonator"),
      manager: value.string("manager"))
  }

  package var value: Value {
    Value.object(["user": .string(user)])
      .with("impersonator", impersonator.isEmpty ? nil : .string(impersonator))
      .with("manager", manager.isEmpty ? nil : .string(manager))
  }
}

/// The state that `--at` or `--revision` selects.
package enum PastMoment: Sendable {
  case revision(Revision)
  /// The time since 1970, and how the user wrote it.
  case time(Duration, text: String)

  /// Returns the moment as the user gave it, for an error.
  package func argument(_ timeFlag: String = "--at") -> String {
    switch self {
    case .revision(let revision): "--revision \(revision)"
    case .time(_, let text): "\(timeFlag) \(text)"
    }
  }
}

/// The time of a change, in the history API and in what commands print.
package enum ChangeTime {
  /// The resolution of `text`.
  package static let resolution = Duration.milliseconds(1)

  /// Formats a time since 1970 with milliseconds. It rounds up, so that `--at` with the result
  /// includes the change.
  package static func text(_ time: Duration) -> ByteString {
    let (seconds, attoseconds) = (time + resolution - .nanoseconds(1)).components
    let stamp = Timestamp(seconds: seconds, nanoseconds: Int32(attoseconds / 1_000_000_000))
    return "\(stamp.microText.dropLast(4))Z"
  }

  /// Parses RFC 3339 into a time since 1970.
  package static func parse(_ text: ByteString) -> Duration? {
    Timestamp(text).map { .seconds($0.seconds) + .nanoseconds($0.nanoseconds) }
  }
}

/// Why a source of objects cannot be read.
package struct SourceFailure: Error, CustomStringConvertible {
  package let message: String
  /// The HTTP status, if an API server has refused the request.
  package let status: Int?
  /// The `reason` in the server's response, such as `NotFound`.
  package let reason: String?

  package init(_ message: String, status: Int? = nil, reason: String? = nil) {
    self.message = message
    self.status = status
    self.reason = reason
  }

  package var description: String {
    guard let status else { return message }
    return "\(message) (status \(status))"
  }
}

extension StoreFailure: CustomStringConvertible {
  public var description: String { String(message) }
}
