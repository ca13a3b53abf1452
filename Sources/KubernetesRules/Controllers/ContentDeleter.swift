internal import KeelsonAPIMachinery
internal import KeelsonPrimitives
internal import KeelsonSerialization

/// Deletes all objects of some types in bounded steps. It repeats its sweep (one listing of every type) until no object
/// is left.
struct ContentDeleter: Sendable {
  /// The types that remain to be listed in this sweep, in reverse order.
  private var types: [ResourceType] = []
  /// The key at which the next page of the current type starts; nil for its first page.
  private var position: Bytes?
  /// The number of objects seen in this sweep that still exist.
  private var pendingObjects = 0
  /// The number of sweeps that issued deletions, for backoff.
  private var attempts: Int64 = 0

  private(set) var deletions = 0
  /// The number of objects that are terminating or failed to delete, by resource.
  private(set) var remaining: [ByteString: Int] = [:]
  /// The number of remaining objects with each finalizer.
  private(set) var finalizers: [ByteString: Int] = [:]
  private(set) var failures: [ByteString] = []

  /// The maximum number of finalizer names and failures that are reported.
  private static let namesMax = 100
  /// The delay before terminating objects are checked again.
  private static let pauseSeconds: Int64 = 10

  /// Whether this sweep found no objects.
  var isEmpty: Bool { deletions == 0 && remaining.isEmpty }

  /// Deletes as many objects as the limits of `pass` allow, and requeues until none is left. Returns true once all
  /// types have been listed.
  ///
  /// Pods are deleted first, because the objects that protect them must outlive them. A nil `namespace` means all.
  mutating func advance(
    _ all: [ResourceType], in namespace: ByteString?, of view: some StoreView,
    _ pass: inout ControllerPass
  ) throws(StoreFailure) -> Bool {
    if types.isEmpty { begin(all) }
    while let type = types.last {
      let room = pass.room
      if room == 0 {
        pass.requeue(after: 0)
        return false
      }
      let prefix = type.prefix(namespace: namespace)
      let page = try view.records(prefix: prefix, from: position ?? prefix, limit: room)
      pass.spend(1 + page.records.count)
      for record in page.records { remove(record, type, &pass) }
      position = page.nextKey
      if position != nil { continue }
      types.removeLast()
      if type.isA(.pods), !isEmpty { types = [] }
    }
    if deletions > 0 {
      // Back off exponentially. `objectWasDeleted` ends the wait early once all objects are gone.
      let delay = Backoff(from: .seconds(1), to: .seconds(64)).delay(Int(attempts))
      pass.requeue(after: pendingObjects <= 0 ? 0 : delay.components.seconds)
      attempts += 1
    } else if !isEmpty {
      pass.requeue(after: Self.pauseSeconds)
    }
    return true
  }

  private mutating func begin(_ all: [ResourceType]) {
    (pendingObjects, deletions, remaining, finalizers, failures) = (0, 0, [:], [:], [])
    var seen: Set<ByteString> = []
    let distinct = all.filter { seen.insert($0.storagePath).inserted }
    types = distinct.filter { !$0.isA(.pods) }.reversed() + distinct.filter { $0.isA(.pods) }
  }

  /// Returns true if the deleted object was the last pending one, so that the next sweep can start at once.
  mutating func objectWasDeleted() -> Bool {
    pendingObjects -= 1
    return types.isEmpty && pendingObjects == 0
  }

  private mutating func remove(
    _ record: StoredRecord, _ type: ResourceType, _ pass: inout ControllerPass
  ) {
    pendingObjects += 1
    let metadata = ObjectMetadata(record.value)
    if metadata?.isDeleted != true {
      do throws(APIError) {
        try pass.remove(record, type, uid: metadata?.uid)
        deletions += 1
        return
      } catch {
        if failures.count < Self.namesMax { failures.append(error.message) }
      }
    }
    remaining["\(type.plural).\(type.group)", default: 0] += 1
    for name in metadata?.finalizers ?? []
    where finalizers[name] != nil || finalizers.count < Self.namesMax {
      finalizers[name, default: 0] += 1
    }
  }
}
