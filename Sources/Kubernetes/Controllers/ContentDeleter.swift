internal import APIMachinery
internal import Primitives
internal import Serialization

/// Deletes all objects of some kinds, in steps: it goes through them again and again until none is left.
struct ContentDeleter: Sendable {
  /// The types that are left on this way, the next one last.
  private var types: [ResourceType] = []
  /// Where the next page of the last type begins; nil at its beginning.
  private var position: Bytes?
  /// Objects of this way that are still there.
  private var pendingObjects = 0
  /// How many ways there were on which objects were asked to go.
  private var attempts: Int64 = 0

  /// How many objects were asked to go on this way.
  private(set) var deletions = 0
  /// How many objects wait for others before they go, by their resources.
  private(set) var remaining: [String: Int] = [:]
  /// How many objects each finalizer holds back.
  private(set) var finalizers: [String: Int] = [:]
  /// Why objects cannot be deleted.
  private(set) var failures: [String] = []

  /// Finalizers and failures that are told apart. Beyond: nobody hears of them before others are gone.
  private static let namesMax = 100
  /// After how many seconds those are looked at again who wait for others.
  private static let pauseSeconds: Int64 = 10

  /// Whether nothing was found on this way.
  var isEmpty: Bool { deletions == 0 && remaining.isEmpty }

  /// Goes on as far as the pass allows, and comes back until nothing is left.
  /// - Parameter all: the types. Pods, if they are among them, have to be gone before anything else is touched, for what
  ///   protects them must outlast them.
  /// - Parameter namespace: nil: all of them.
  /// - Returns: whether the way is at its end.
  mutating func advance(
    _ all: [ResourceType], in namespace: String?, of view: some StoreView,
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
      if page.hasMore, let last = page.records.last {
        position = last.key + [0]
        continue
      }
      position = nil
      types.removeLast()
      if type.isA(.pods), !isEmpty { types = [] }
    }
    if deletions > 0 {
      // It takes less if all of them go, and longer and longer if that does not work.
      pass.requeue(after: pendingObjects <= 0 ? 0 : 1 << min(attempts, 6))
      attempts += 1
    } else if !isEmpty {
      pass.requeue(after: Self.pauseSeconds)
    }
    return true
  }

  private mutating func begin(_ all: [ResourceType]) {
    (pendingObjects, deletions, remaining, finalizers, failures) = (0, 0, [:], [:], [])
    var seen: Set<String> = []
    let distinct = all.filter { seen.insert($0.storagePath).inserted }
    types = distinct.filter { !$0.isA(.pods) }.reversed() + distinct.filter { $0.isA(.pods) }
  }

  /// Hears that an object is gone.
  /// - Returns: whether it was the last one that is known, so that there is no reason to wait any longer.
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
