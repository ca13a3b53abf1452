internal import APIMachinery
internal import Controllers
internal import MVCC
internal import Primitives
internal import Serialization

/// Hears of all that happens to objects, and picks out what concerns a controller.
///
/// Most changes concern none: they cost a look at their keys and at a few bytes of the objects.
struct ControllerChangeFeed {
  private let changes: PrefixWatch
  private let kinds: ResourceTableCache

  /// Times that the watch is asked in one call, for some hundred changes each. Beyond: the next call goes on.
  private static let pullsMax = 64
  /// Keys that are handed over at once, more or less.
  private static let keysMax = 2_000

  /// - Parameter onReady: called on any thread when there may be changes; again only after `next` had none.
  init(
    _ watches: WatchHub, _ kinds: ResourceTableCache, onReady: @escaping @Sendable () -> Void
  ) throws(StoreFailure) {
    self.kinds = kinds
    changes = try PrefixWatch(
      watches, below: [Bytes(ResourceType.root.utf8)], onReady: onReady)
  }

  /// The keys of objects whose changes since the last call concern a controller, each once; not all of them if they are
  /// many. It may wait for the engine.
  /// - Throws: if changes are lost, or the store cannot be read.
  func next(for controllers: inout ObjectControllers) throws(StoreFailure) -> [Bytes] {
    var keys: [Bytes] = []
    var seen: Set<Bytes> = []
    for _ in 0..<Self.pullsMax where keys.count < Self.keysMax {
      let events = try changes.nextEvents()
      if events.isEmpty { break }
      // After the changes, for they may have made kinds.
      controllers.learn(try kinds.current())
      for event in events {
        let key = event.record.key
        if seen.contains(key) { continue }
        if controllers.concerns(key, { Self.value(of: event.record) }) {
          seen.insert(key)
          keys.append(key)
        }
      }
    }
    return keys
  }

  /// What a change left at its key; nil: nothing.
  private static func value(of record: Record) -> Bytes? { record.isTombstone ? nil : record.value }

  /// Hears of nothing more.
  func close() { changes.close() }
}
