package import KeelsonDocuments
package import KeelsonPrimitives
package import KeelsonSerialization

/// How far back a history reaches, and why it reaches no further.
package struct HistoryReach: Hashable, Sendable, CustomStringConvertible {
  /// The raw values are those of the History service and of the history API.
  package enum Cause: String, Sendable {
    /// Nothing is compacted.
    case start
    case retention
    /// The history was too large for its share of the quota or of the memory.
    case space
    case client
    case apiServer
    case restore
    /// The source is a snapshot or a backup of a compacted store.
    case backup
    /// The store is compacted, and does not know by whom.
    case unknown
  }

  /// Where a kube-apiserver notes a revision before it compacts it, whatever its `--etcd-prefix`.
  package static let apiServerKey = Bytes("compact_rev_key".utf8)

  /// The oldest revision that can be read.
  package let oldest: Revision
  /// The Unix time by which that revision was written, if the source has times.
  package let seconds: Int64?
  package private(set) var cause: Cause

  /// - Parameter oldest: zero stands for the first revision.
  /// - Parameter cause: it is ignored if nothing is compacted.
  package init(oldest: Revision, seconds: Int64? = nil, cause: Cause) {
    self.oldest = max(oldest, Revision(1))
    self.seconds = seconds
    self.cause = oldest > Revision(1) ? cause : .start
  }

  /// Takes a member's report. A later release may name a cause that this one lacks.
  package init(oldest: Revision, seconds: Int64?, causeName: String) {
    self.init(oldest: oldest, seconds: seconds, cause: Cause(rawValue: causeName) ?? .unknown)
  }

  package var isCompacted: Bool { cause != .start }

  /// Attributes the compaction to a kube-apiserver if the record at `apiServerKey` shows that.
  ///
  /// A member that knows the cause has deferred such a compaction. If the key names a revision after
  /// its own, it was copied from another store.
  package func attributed(byAPIServerKey record: StoredRecord?) -> HistoryReach {
    guard cause == .unknown, let record,
      let noted = Int64(String(decoding: record.value, as: UTF8.self)),
      noted == oldest.rawValue, noted < record.modRevision.rawValue
    else { return self }
    var reach = self
    reach.cause = .apiServer
    return reach
  }

  /// A clause without a capital or a full stop: "the history begins at revision 9 (TIME), because …".
  package var description: String { "the history \(predicate)" }

  /// What `description` says of the history, for a sentence that has named it already.
  package var predicate: String {
    // The fraction is unknown, so the next second is the first one that `--at` surely accepts.
    let time = seconds.map { " (\(Timestamp.text($0 + 1)))" } ?? ""
    return "begins at revision \(oldest)\(time), because \(reason)"
  }

  /// Says that a source cannot serve a request for an older state.
  package func refusal(by source: String = "the store's history") -> String {
    "\(source) does not reach back that far: it \(predicate)"
  }

  private var reason: String {
    switch cause {
    case .start: "nothing older was recorded"
    case .retention:
      "older versions are compacted after the retention (--auto-compaction-retention)"
    case .space:
      "it grew too large, and was compacted early (see `keelsonctl kube usage --by history`)"
    case .client: "a client has compacted it"
    case .apiServer: "a kube-apiserver has compacted it (--etcd-compaction-interval)"
    case .restore: "the store was restored at that revision"
    case .backup: "older versions were compacted before the store was backed up"
    case .unknown: "older versions are compacted"
    }
  }
}

/// A reach in the JSON of the history API.
extension HistoryReach {
  package init?(_ value: Value?) {
    guard let value else { return nil }
    self.init(
      oldest: Revision(value.number("revision")), seconds: Timestamp.seconds(value.string("time")),
      causeName: String(value.string("cause")))
  }

  package var value: Value {
    Value.object([
      "revision": .integer(oldest.rawValue), "cause": .string(ByteString(cause.rawValue)),
    ])
    .with("time", seconds.map { .string(Timestamp.text($0)) })
  }
}

extension RecordHistory {
  /// Returns the revision of a moment, or throws an error that says how far back the history reaches.
  /// - Parameter flag: the flag with which the user gave a time.
  /// - Parameter hint: the end of the error, which says where older states are.
  package func requireRevision(
    at moment: PastMoment, flag: String = "--at", in source: String = "the store's history",
    hint: String = ""
  ) async throws -> Revision {
    if let revision = try await revision(at: moment) { return revision }
    throw SourceFailure(await refusal(of: moment, flag: flag, in: source) + hint)
  }

  /// Says that a moment is older than the history, and how far back that reaches.
  package func refusal(
    of moment: PastMoment, flag: String, in source: String = "the store's history"
  ) async -> String {
    // A user who may read only some keys of an etcd cannot find out its reach.
    let refusal =
      (try? await reach())?.refusal(by: source) ?? "\(source) does not reach back that far"
    return "\(moment.argument(flag)): \(refusal)"
  }
}
