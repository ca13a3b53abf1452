public import KeelsonAPIMachinery
internal import KeelsonAdmission
internal import KeelsonDocuments
public import KeelsonPrimitives
internal import KeelsonRegistry
package import KeelsonRequests
public import KeelsonSerialization
internal import Synchronization

public enum DeletionOutcome: Hashable, Sendable {
  case deleted
  case absent
  /// The object is terminating until controllers remove these finalizers.
  case held(finalizers: [ByteString])
  /// The pod is terminating until its kubelet stops it.
  case stopping(node: ByteString, graceSeconds: Int64)
  /// The namespace is terminating until the namespace controller deletes its contents.
  case emptying(finalizers: [ByteString])
  case rejected(ByteString)
}

/// Deletes objects directly in the store, with an API server's semantics. Finalizers, graceful pod termination,
/// namespace contents and dependents are left to controllers and kubelets.
public struct ObjectDeletion<Store: WritableObjectStore>: Sendable {
  private let store: Store
  private let now: @Sendable () -> Int64
  private let policies = PolicyCache()
  public var isDryRun = false
  /// Whether running pods and undecodable objects are removed immediately. Finalizers still apply.
  public var isForced = false
  /// Whether admission policies and webhooks are bypassed.
  package var skipsPolicies = false

  /// `now` returns seconds since 1970.
  public init(in store: Store, now: @escaping @Sendable () -> Int64) {
    self.store = store
    self.now = now
  }

  /// Deletes one object or marks it as terminating, in one transaction.
  public func delete(
    _ type: ResourceType, namespace: ByteString?, name: ByteString
  ) async throws(StoreFailure) -> DeletionOutcome {
    let key = type.key(namespace: namespace, name: name)
    guard let record = try await store.record(key), type.identity(ofKey: key) != nil else {
      return .absent
    }
    do throws(WriteFailure) {
      let object = ObjectReference(type, namespace: namespace, name: name)
      let write = ObjectWrite(request: try await request(object), object: object)
      let done = try await ObjectWriter(store, checksCRDs: false, now: now)
        .execute(write, replacing: .found(record))
      return Self.outcome(of: done.plan, type)
    } catch {
      switch error {
      case .store(let failure): throw failure
      case .rejected(let error):
        return error.reason == "NotFound" ? .absent : .rejected(error.explanation)
      case .unreadable(let record): return try await deleteUnreadable(record)
      }
    }
  }

  private func request(_ object: ObjectReference) async throws(WriteFailure) -> WriteRequest {
    var options = WriteOptions()
    options.isDryRun = isDryRun
    options.requester = .storeAdministrator
    if isForced { options.gracePeriodSeconds = 0 }
    var write: WriteRequest
    do throws(APIError) {
      write = try WriteRequest(
        deleting: object, options: options, kinds: .kubernetes,
        at: RequestStamp(seconds: now(), random: 0))
    } catch { throw .rejected(error) }
    do throws(StoreFailure) {
      write.policies = skipsPolicies ? AdmissionPolicies() : try await policies.read(in: store)
      if write.needsKinds { write.kinds = try await policies.readKinds(in: store) }
    } catch { throw .store(error) }
    return write
  }

  private static func outcome(of plan: WritePlan, _ type: ResourceType) -> DeletionOutcome {
    if plan.removesObject { return .deleted }
    let object = plan.response(at: .zero)
    let finalizers = object.list("metadata", "finalizers").compactMap(\.string)
    if type.isA(.namespaces) {
      return .emptying(
        finalizers: object.list("spec", "finalizers").compactMap(\.string) + finalizers)
    }
    let grace = object.number("metadata", "deletionGracePeriodSeconds")
    return grace > 0
      ? .stopping(node: object.string("spec", "nodeName"), graceSeconds: grace)
      : .held(finalizers: finalizers)
  }

  /// Deletes a record in an unknown version or encoding if it has no finalizers. If they cannot be seen, this requires
  /// `isForced`.
  private func deleteUnreadable(
    _ record: StoredRecord
  ) async throws(StoreFailure) -> DeletionOutcome {
    let stored = StoredValue(record.value)
    if let object = stored.object {
      let finalizers = ["metadata", "spec"].flatMap { object.list($0, "finalizers") }
      if !finalizers.isEmpty {
        return .rejected(
          "it has finalizers, and cannot be marked in the version that the store holds it in")
      }
    } else if !isForced {
      return .rejected(
        "the store holds it as \(stored.name), so that its finalizers cannot be seen; delete it "
          + "with --force, or through the API server")
    }
    if isDryRun { return .deleted }
    let outcome = try await store.commit(
      RecordTransaction(record.key, changedAt: record.modRevision, value: nil))
    if case .written = outcome { return .deleted }
    return .rejected("another client has changed it meanwhile; try again")
  }
}

extension WriteRequest {
  /// Creates a deletion that leaves dependents to the garbage collector, and needs no conversion.
  package init(
    deleting object: ObjectReference, options: WriteOptions, kinds: ResourceTable,
    at stamp: RequestStamp
  ) throws(APIError) {
    var options = options
    options.propagationPolicy = .background
    try self.init(
      .delete, type: object.type, version: object.version, namespace: object.namespace,
      name: object.name, options: options, kinds: kinds, at: stamp)
    keepsVersion = true
  }
}

/// Lazily reads and caches a store's admission policies and resource table.
private final class PolicyCache: Sendable {
  private let policies = Mutex<AdmissionPolicies?>(nil)
  private let kinds = Mutex<ResourceTable?>(nil)

  func read(in store: some WritableObjectStore) async throws(StoreFailure) -> AdmissionPolicies {
    if let known = policies.withLock({ $0 }) { return known }
    let found = try await store.policies()
    policies.withLock { $0 = found }
    return found
  }

  func readKinds(in store: some WritableObjectStore) async throws(StoreFailure) -> ResourceTable {
    if let known = kinds.withLock({ $0 }) { return known }
    let found = try await store.table()
    kinds.withLock { $0 = found }
    return found
  }
}
