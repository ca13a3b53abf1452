internal import APIMachinery
internal import Admission
internal import Documents
internal import Primitives
internal import Registry
internal import Requests
internal import Serialization

public enum ImportAction: String, Hashable, Sendable {
  case created
  case configured
  case unchanged
}

struct ImportResult: Sendable {
  var action: ImportAction
  /// Whether the object has the last-applied annotation, which lets a later apply remove dropped fields.
  var isTracked: Bool
  /// The resulting object. It is set only for a dry run or a diff.
  var after: Value?
  /// The previous object, if any. It is set only for a dry run or a diff.
  var before: Value?
  var warnings: [String]
}

/// Applies manifests, doing the work of both `kubectl apply` and the API server.
struct ObjectImport<Store: WritableObjectStore>: Sendable {
  let store: Store
  let isDryRun: Bool
  let showsDifferences: Bool
  /// Returns seconds since 1970.
  let now: @Sendable () -> Int64
  let random: @Sendable () -> UInt64
  /// Caches decoded Namespaces and other objects that admission reads for most manifests.
  private let cache = ObjectCache()
  private let crds = CRDConditions()

  init(
    store: Store, isDryRun: Bool, showsDifferences: Bool, now: @escaping @Sendable () -> Int64,
    random: @escaping @Sendable () -> UInt64
  ) {
    self.store = store
    self.isDryRun = isDryRun
    self.showsDifferences = showsDifferences
    self.now = now
    self.random = random
  }

  func request(_ manifest: Manifest, _ kinds: ResourceTable) throws(APIError) -> WriteRequest {
    var options = WriteOptions()
    options.isDryRun = isDryRun
    options.requester = .storeAdministrator
    // kubectl recognizes this field manager as its own, and migrates its fields to server-side apply.
    options.fieldManager = "kubectl-client-side-apply"
    let high = random()
    var write = try WriteRequest(
      applying: manifest, options: options, kinds: kinds,
      at: RequestStamp(seconds: now(), random: UInt128(high) << 64 | UInt128(random())))
    write.read = { [cache] in cache.object(of: $0) }
    return write
  }

  /// Executes the writes in order.
  /// - Parameter areExpected: whether the objects probably exist, in which case they are read first in one batch.
  ///   Otherwise a create is tried, and a conflict returns the existing record.
  func apply(
    _ items: [ImportQueue<Store>.Item], areExpected: Bool
  ) async -> [Result<ImportResult, WriteFailure>] {
    let keys = items.map(\.write.key)
    var found: [Bytes: StoredRecord]?
    if keys.count > 1, isDryRun || areExpected {
      // If the batch is too large for one response, each record is read separately below.
      found = (try? await store.records(at: keys)).map { records in
        Dictionary(records.map { ($0.key, $0) }) { $1 }
      }
    }
    var outcomes: [Result<ImportResult, WriteFailure>] = []
    for item in items {
      do throws(WriteFailure) {
        var current =
          found.map { DirectWriter<Store>.CurrentRecord.record($0[item.write.key]) } ?? .unknown
        if found == nil, isDryRun || areExpected {
          do throws(StoreFailure) {
            current = .record(try await store.record(item.write.key))
          } catch { throw .store(error) }
        }
        let done = try await DirectWriter(store: store, crds: crds)
          .execute(item.write, replacing: current, among: item.others)
        outcomes.append(.success(try result(of: done, item.write)))
      } catch {
        outcomes.append(.failure(error))
      }
    }
    return outcomes
  }

  func outcome(
    of done: DirectWriter<Store>.Done, _ write: WriteRequest
  ) -> Result<ImportResult, WriteFailure> {
    Result { () throws(WriteFailure) in try result(of: done, write) }
  }

  private func result(
    of done: DirectWriter<Store>.Done, _ write: WriteRequest
  ) throws(WriteFailure) -> ImportResult {
    var result = ImportResult(
      action: done.former == nil ? .created : done.plan.change == .none ? .unchanged : .configured,
      isTracked: done.plan.annotations?[LastApplied.annotation] != nil,
      warnings: done.plan.warnings)
    guard isDryRun || showsDifferences else { return result }
    let after = done.plan.response(at: done.revision)
    result.after = after
    guard let former = done.former else { return result }
    do throws(APIError) { result.before = try write.shown(former) } catch { throw .rejected(error) }
    if isDryRun {
      result.action = result.before == after ? .unchanged : .configured
    }
    return result
  }
}
