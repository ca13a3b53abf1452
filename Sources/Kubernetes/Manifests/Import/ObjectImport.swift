internal import APIMachinery
internal import Admission
internal import Documents
internal import Primitives
internal import Registry
internal import Requests
internal import Serialization

/// What an import did to an object.
public enum ImportAction: String, Hashable, Sendable {
  /// There was none.
  case created
  /// It is different now.
  case configured
  /// It was so already; nothing was written.
  case unchanged
}

/// What became of an object that was applied.
struct ImportResult: Sendable {
  var action: ImportAction
  /// Whether the object carries what was applied, so that what a manifest gives up later goes away.
  var isTracked: Bool
  /// What is there now, or would be, in a dry run or if it was asked for.
  var after: Value?
  /// What was there, if there was something, in the same cases.
  var before: Value?
  /// What an API server takes, but warns of.
  var warnings: [String]
}

/// Applies manifests as `kubectl apply` and a server do it together.
struct ObjectImport<Store: WritableObjectStore>: Sendable {
  let store: Store
  /// Only tells what would happen.
  let isDryRun: Bool
  /// Whether the object before is wanted.
  let showsDifferences: Bool
  /// Seconds since 1970.
  let now: @Sendable () -> Int64
  /// Random numbers for unique identifiers.
  let random: @Sendable () -> UInt64
  /// Namespaces and other objects that most manifests go by.
  private let cache = ObjectCache()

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

  /// The request that has a manifest applied.
  func request(_ manifest: Manifest, _ kinds: ResourceTable) throws(APIError) -> WriteRequest {
    var options = WriteOptions()
    options.isDryRun = isDryRun
    options.requester = .storeAdministrator
    // kubectl's own name: it takes these fields for what it applied itself, and hands them on to server-side apply.
    options.fieldManager = "kubectl-client-side-apply"
    let high = random()
    var write = try WriteRequest(
      applying: manifest, options: options, kinds: kinds,
      at: RequestStamp(seconds: now(), random: UInt128(high) << 64 | UInt128(random())))
    write.read = { [cache] in cache.object(of: $0) }
    return write
  }

  /// Carries such requests out, one after the other.
  /// - Parameter areExpected: whether there probably are such objects. They are read first then, all together; else the
  ///   transaction that would create one answers with it.
  func apply(
    _ items: [ImportQueue<Store>.Item], areExpected: Bool
  ) async -> [Result<ImportResult, WriteFailure>] {
    let keys = items.map(\.write.key)
    var found: [Bytes: StoredRecord]?
    if keys.count > 1, isDryRun || areExpected {
      // All at once may be too long for an answer: then each is read when its turn comes.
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
        let done = try await DirectWriter(store: store)
          .execute(item.write, replacing: current, among: item.others)
        outcomes.append(.success(try result(of: done, item.write)))
      } catch {
        outcomes.append(.failure(error))
      }
    }
    return outcomes
  }

  /// What became of a request that was carried out.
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
      result.action = result.before?.isIdentical(to: after) == true ? .unchanged : .configured
    }
    return result
  }
}
