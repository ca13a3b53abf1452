internal import APIMachinery
internal import Documents
internal import Primitives
internal import Registry
internal import Requests
internal import Serialization

enum WriteFailure: Error {
  /// The write is invalid or denied, with the error that an API server would return.
  case rejected(APIError)
  /// The stored object cannot be decoded, so overwriting it could lose data.
  case unreadable(StoredRecord)
  /// Concurrent writers kept changing the object.
  case tooManyConflicts(times: Int)
  case store(StoreFailure)

  /// The message, without the object's name.
  var explanation: ByteString {
    switch self {
    case .rejected(let error): return error.explanation
    case .tooManyConflicts(let times):
      return "others changed it \(times) times meanwhile; try again"
    case .store(let error): return error.message
    case .unreadable(let record):
      let key = ByteString(decoding: record.key)
      let stored = StoredValue(record.value)
      let form = stored.object?["apiVersion"]?.string ?? stored.name
      return stored == .unknown
        ? "the store holds something under \(key) that is no object; it is not overwritten"
        : "the store holds it as \(form) under \(key), which is not overwritten: change it "
          + "through the API server that wrote it"
    }
  }

  /// The HTTP status code.
  var code: Int {
    switch self {
    case .rejected(let error): error.code
    case .tooManyConflicts: 409
    case .store: 422
    case .unreadable: 500
    }
  }
}

/// Executes writes directly on the store as an API server would: it plans, commits conditionally and retries on
/// conflict. Services that allocate addresses use `ServiceWriter`.
struct DirectWriter: Sendable {
  enum CurrentRecord {
    /// The record has not been read.
    case unknown
    /// The record as it was read; nil if the object does not exist.
    case record(StoredRecord?)

    var record: StoredRecord? { if case .record(let record) = self { record } else { nil } }
  }

  struct Done: Sendable {
    var plan: WritePlan
    /// The stored record before the write; nil on create.
    var former: StoredRecord?
    var revision: Revision
  }

  let store: any WritableObjectStore
  var admission: any WriteAdmission = DirectAdmission()
  /// Makes writes of custom resources conditional on their CRD; nil if they only change metadata.
  var crds: CRDConditions?

  private static var attemptsMax: Int { 8 }

  /// Plans and commits a write. `others` holds the records at its `requiredKeys`, or is nil to read them.
  func execute(
    _ write: ObjectWrite, replacing current: CurrentRecord,
    among others: [Bytes: StoredRecord]? = nil
  ) async throws(WriteFailure) -> Done {
    var write = write
    var current = current
    var others = others
    var rereadsCRD = false
    for _ in 0..<Self.attemptsMax {
      do throws(StoreFailure) {
        if others == nil { others = try await store.admissionRecords(write.request.requiredKeys) }
      } catch { throw .store(error) }
      var plan: WritePlan
      do throws(APIError) {
        plan = try await write.plan(current.record, others ?? [:], by: admission)
      } catch {
        if let record = current.record { throw Self.failure(error, write, record) }
        // The create was rejected, but the object may exist and an update may be valid, so read its record. NotFound is
        // final, because an object cannot exist in a missing namespace.
        guard case .unknown = current, error.reason != "NotFound" else { throw .rejected(error) }
        current = .record(try await record(write.request.key))
        if current.record == nil { throw .rejected(error) }
        continue
      }
      if let crds, write.request.type.isCustom, plan.change != .none {
        plan.related.append(
          try await crds.condition(for: write.request.type, in: store, rereads: rereadsCRD))
      }
      guard let transaction = plan.transaction(write.request.key, replacing: current.record) else {
        return Done(
          plan: plan, former: current.record, revision: current.record?.modRevision ?? .zero)
      }
      let outcome: WriteOutcome
      do { outcome = try await store.commit(transaction) } catch { throw .store(error) }
      switch outcome {
      case .written(let revision):
        return Done(plan: plan, former: current.record, revision: revision)
      case .conflict(let record):
        write.request.conflictCount += 1
        // If the object is unchanged, the conflict was on a record that the plan depends on.
        rereadsCRD = record?.modRevision == current.record?.modRevision
        if rereadsCRD { others = nil }
        current = .record(record)
      }
    }
    throw .tooManyConflicts(times: Self.attemptsMax)
  }

  /// Classifies a planning error for an existing object.
  static func failure(
    _ error: APIError, _ write: ObjectWrite, _ record: StoredRecord
  ) -> WriteFailure {
    let isUnreadable =
      error.code == 500 && (try? write.request.shown(record)) == nil
    return isUnreadable ? .unreadable(record) : .rejected(error)
  }

  func record(_ key: Bytes) async throws(WriteFailure) -> StoredRecord? {
    do throws(StoreFailure) { return try await store.record(key) } catch { throw .store(error) }
  }
}

extension UserInfo {
  /// The user of direct writes. A client with write access to the whole store is effectively an administrator.
  static let storeAdministrator = administrator("kubernetes-admin")
}

extension APIError {
  /// The message without the object's name, for callers that print the name themselves.
  var explanation: ByteString {
    let kind = details.map { $0.group.isEmpty ? $0.kind : "\($0.kind).\($0.group)" } ?? ""
    let title = "\(kind) \"\(details?.name ?? "")\""
    for start in [
      "\(title) is forbidden: ", "Operation cannot be fulfilled on \(title): ",
      "Internal error occurred: ",
    ] where message.hasPrefix(start) { return ByteString(message.dropFirst(start.count)) }
    return message
  }
}
