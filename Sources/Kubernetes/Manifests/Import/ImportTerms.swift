internal import Admission
internal import Documents
internal import Primitives
internal import Registry
internal import Serialization

/// Records that were read together. Outside of the generic type, whose tables would be slow with it.
private struct Answer {
  var records: [StoredRecord]
  /// Seconds since 1970.
  var time: Int64
}

/// All records that some requests need, which need the same.
private struct Gathered {
  var records: [Bytes: StoredRecord]
  /// When the first of them was read.
  var time: Int64
}

/// What the objects of an import go by in common, read once for many of them: policies, namespaces, accounts, classes.
struct ImportTerms<Store: WritableObjectStore> {
  private let store: Store
  private let now: @Sendable () -> Int64
  /// Those in force when the first object is imported; nil before.
  private(set) var policies: AdmissionPolicies?
  /// By what was asked for.
  private var answers: [Bytes: Answer] = [:]
  /// The same put together, by what a request needs.
  private var gathered: [[Bytes]: Gathered] = [:]
  /// Objects that a dry run would have made, for those that need them.
  private var imagined: [Bytes: StoredRecord] = [:]

  /// Seconds for which others may have changed something that is not noticed.
  private static var secondsMax: Int64 { 2 }
  /// Beyond: all are read again.
  private static var responsesMax: Int { 10_000 }
  /// Beyond: all are put together again.
  private static var gatheredMax: Int { 1_000 }

  init(_ store: Store, now: @escaping @Sendable () -> Int64) {
    self.store = store
    self.now = now
  }

  /// Forgets what the objects of the last pass may have changed.
  mutating func beginPass() {
    answers = [:]
    gathered = [:]
  }

  /// Has a dry run know of an object as if it had been made.
  mutating func imagine(_ object: Value, at key: Bytes) {
    // No condition will ever be held against the revision.
    imagined[key] = StoredRecord(key: key, value: object.json, modRevision: Revision(1))
  }

  /// Gives a request the policies, and finds the records that it needs.
  mutating func others(
    for write: inout WriteRequest
  ) async throws(StoreFailure) -> [Bytes: StoredRecord] {
    if let policies {
      write.policies = policies
    } else {
      // All in one request: most imports are small.
      let prefixes = AdmissionPolicies.prefixes
      try await read(write.needs + prefixes)
      let policies = AdmissionPolicies().updated(prefixes.flatMap { answers[$0]?.records ?? [] })
      self.policies = policies
      write.policies = policies
    }
    let needs = write.needs
    if let known = gathered[needs], now() - known.time <= Self.secondsMax { return known.records }
    try await read(needs)
    var others = Gathered(records: [:], time: now())
    for need in needs {
      guard let answer = answers[need] else { continue }
      others.time = min(others.time, answer.time)
      for record in answer.records { others.records[record.key] = record }
    }
    if gathered.count >= Self.gatheredMax { gathered = [:] }
    gathered[needs] = others
    return others.records
  }

  /// Reads what is not known, or not known well enough.
  private mutating func read(_ needs: [Bytes]) async throws(StoreFailure) {
    if answers.count > Self.responsesMax { answers = [:] }
    let time = now()
    let missing = needs.filter { need in
      answers[need].map { time - $0.time > Self.secondsMax } ?? true
    }
    if missing.isEmpty { return }
    let found = try await store.others(missing)
    for need in missing {
      let records: [StoredRecord]
      if need.last == UInt8(ascii: "/") {
        let others = imagined.filter { $0.key.starts(with: need) }
        records = Array(found.filter { $0.key.starts(with: need) }.merging(others) { $1 }.values)
      } else {
        records = (imagined[need] ?? found[need]).map { [$0] } ?? []
      }
      answers[need] = Answer(records: records, time: time)
    }
  }
}
