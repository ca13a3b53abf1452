internal import APIMachinery
internal import Admission
internal import Primitives
internal import Registry
internal import Requests
internal import Serialization

/// Why a change was not carried out.
enum WriteFailure: Error {
  /// A server would refuse it as well.
  case rejected(APIError)
  /// What the record holds cannot be read, so that nobody knows what a change would lose.
  case unreadable(StoredRecord)
  /// Others changed the object so often that there was no time to write it.
  case tooManyConflicts(times: Int)
  /// The store failed.
  case store(StoreFailure)
}

/// Carries out changes of objects as a server does: a plan from the records that are there, one transaction if they are
/// still the same, and else anew. Services that take addresses have a writer of their own.
struct DirectWriter<Store: WritableObjectStore>: Sendable {
  /// What is known of the object.
  enum CurrentRecord {
    /// Nobody has looked.
    case unknown
    /// Its newest record; nil if there is none.
    case record(StoredRecord?)

    var record: StoredRecord? { if case .record(let record) = self { record } else { nil } }
  }

  /// A change that was carried out.
  struct Done: Sendable {
    var plan: WritePlan
    /// The record that the plan was made for; nil if there was none.
    var former: StoredRecord?
    var revision: Revision
  }

  let store: Store

  /// How often a change is tried again that others overtake.
  private static var attemptsMax: Int { 8 }

  /// - Parameter others: the records that the plan goes by, if they have been read lately; else they are read.
  func execute(
    _ write: WriteRequest, replacing current: CurrentRecord,
    among others: [Bytes: StoredRecord]? = nil
  ) async throws(WriteFailure) -> Done {
    var write = write
    var current = current
    var others = others
    for _ in 0..<Self.attemptsMax {
      let basis: [Bytes: StoredRecord]
      if let others {
        basis = others
      } else {
        let requiredKeys = write.requiredKeys
        basis = try await accessingStore { () async throws(StoreFailure) in
          try await store.admissionRecords(requiredKeys)
        }
        others = basis
      }
      let plan: WritePlan
      do throws(APIError) {
        plan = try Self.plan(&write, current.record, basis)
      } catch {
        if let record = current.record { throw Self.failure(error, write, record) }
        // What a new object may not be, an older one may, and nobody has looked whether this one is new. Where its namespace
        // is missing, there is none.
        guard case .unknown = current, error.reason != "NotFound" else { throw .rejected(error) }
        let key = write.key
        let record = try await accessingStore { () async throws(StoreFailure) in
          try await store.record(key)
        }
        if record == nil { throw .rejected(error) }
        current = .record(record)
        continue
      }
      guard let transaction = plan.transaction(write.key, replacing: current.record) else {
        return Done(
          plan: plan, former: current.record, revision: current.record?.modRevision ?? .zero)
      }
      let outcome = try await accessingStore { () async throws(StoreFailure) in
        try await store.commit(transaction)
      }
      switch outcome {
      case .written(let revision):
        return Done(plan: plan, former: current.record, revision: revision)
      case .conflict(let record):
        write.conflictCount += 1
        // If the object is as it was, others have changed what it depends on.
        if record?.modRevision == current.record?.modRevision { others = nil }
        current = .record(record)
      }
    }
    throw .tooManyConflicts(times: Self.attemptsMax)
  }

  /// Why a plan cannot be made for an object that is there.
  static func failure(
    _ error: APIError, _ write: WriteRequest, _ record: StoredRecord
  ) -> WriteFailure {
    let isUnreadable = error.reason == "InternalError" && (try? write.shown(record)) == nil
    return isUnreadable ? .unreadable(record) : .rejected(error)
  }

  /// A plan that needs no more answers.
  static func plan(
    _ write: inout WriteRequest, _ current: StoredRecord?, _ others: [Bytes: StoredRecord],
    allocator: ServiceAllocator? = nil
  ) throws(APIError) -> WritePlan {
    while true {
      let plan = try write.plan(current, others, allocator: allocator)
      let response = WebhookResponse.none(
        "only members that serve the Kubernetes API call webhooks: use kubectl")
      if let conversion = plan.conversion {
        write.addReply(ConversionReply(response, to: conversion))
      } else if plan.calls.isEmpty {
        return plan
      } else {
        write.addReplies(plan.calls.map { WebhookReply(response, to: $0) })
      }
    }
  }

  private func accessingStore<Result>(
    _ body: () async throws(StoreFailure) -> Result
  ) async throws(WriteFailure) -> Result {
    do throws(StoreFailure) { return try await body() } catch { throw .store(error) }
  }
}

extension UserInfo {
  /// In whose name objects are changed without a server: whoever may write all records may do everything.
  static let storeAdministrator = administrator("kubernetes-admin")
}

extension APIError {
  /// The message without the title of the object, for those who name it themselves.
  var explanation: String {
    let kind = details.map { $0.group.isEmpty ? $0.kind : "\($0.kind).\($0.group)" } ?? ""
    let title = "\(kind) \"\(details?.name ?? "")\""
    for start in [
      "\(title) is forbidden: ", "Operation cannot be fulfilled on \(title): ",
      "Internal error occurred: ",
    ] where message.hasPrefix(start) { return String(message.dropFirst(start.count)) }
    return message
  }
}

extension WriteFailure {
  /// What a person can act on.
  static func text(tooManyConflicts times: Int) -> String {
    "others changed it \(times) times meanwhile; try again"
  }
}
