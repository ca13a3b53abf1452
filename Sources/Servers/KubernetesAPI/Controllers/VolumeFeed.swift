internal import KeelsonAPIMachinery
internal import KeelsonControllers
internal import KeelsonDocuments
internal import KeelsonEncryption
internal import KeelsonKubernetesRuntime
internal import KeelsonMVCC
internal import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonSerialization

/// Passes every version of the store's volumes and claims to a `VolumeHolds`. It may block on disk I/O.
final class VolumeFeed {
  private(set) var holds = VolumeHolds()
  private let store: DecryptingStore
  private let watch: PrefixWatch
  private let keyGeneration: Int

  private static let pageRecords: Int64 = 500
  /// The maximum number of event batches, of a few hundred events each, that one call reads.
  private static let pullsMax = 64

  /// Reads the objects that exist.
  init(_ store: DecryptingStore, _ watches: WatchHub, now: () -> Duration) throws(StoreFailure) {
    self.store = store
    keyGeneration = store.encryption.generation
    // The keys of both kinds begin with this, and only one watch keeps their changes in order.
    let prefix = Bytes((ResourceType.root + "persistentvolume").utf8)
    watch = try PrefixWatch(watches, below: [prefix]) {}

    var page = RangeOperation(.prefix(prefix))
    page.limit = Self.pageRecords
    page.revision = watch.startRevision
    do throws(StoreError) {
      while true {
        let found = try store.raw.range(page)
        for record in found.records { observe(record, at: now()) }
        guard found.more, let last = found.records.last else { break }
        page.keys = KeyRange(last.key + [0], end: page.keys.end)
      }
    } catch {
      watch.close()
      throw StoreFailure(APIError(reading: error).message, isFinal: false)
    }
  }

  /// Whether new encryption keys may have made objects readable.
  var isOutdated: Bool { !holds.unreadable.isEmpty && keyGeneration != store.encryption.generation }

  /// - Throws: if events were lost.
  func catchUp(now: () -> Duration) throws(StoreFailure) {
    for _ in 0..<Self.pullsMax {
      let events = try watch.nextEvents()
      if events.isEmpty { return }
      for event in events { observe(event.record, at: now()) }
    }
  }

  func close() { watch.close() }

  /// Returns null for a record that cannot be decrypted or decoded.
  static func object(of record: Record, in store: DecryptingStore) -> Value {
    guard let clear = try? store.decrypted(record) else { return .null }
    return CrashGuard.controller.run(for: record.key) { StoredValue(clear.value).object ?? .null }
      ?? .null
  }

  private func observe(_ record: Record, at now: Duration) {
    let types = [VolumeHolds.volumeType, VolumeHolds.claimType]
    guard types.contains(where: { record.key.starts(with: $0.prefix()) }) else { return }
    let object = record.isTombstone ? nil : Self.object(of: record, in: store)
    holds.observe(record.key, object, revision: record.revision.main, at: now)
  }
}
