internal import KeelsonEngine
public import KeelsonPrimitives
internal import Synchronization

/// Hashing the store's history, to detect members that have diverged.
extension Store {
  /// The revisions that stay fixed during one attempt to compute the hash.
  private struct HashPin {
    let target: Revision
    let present: Revision
    let floor: Int64
    let engineRevision: Revision
    /// Below the compacted revision, only versions that are newest at this revision are hashed.
    var keep: Revision
  }

  /// Computes etcd's HashKV over the history up to `revision` (0 for the current one). The result does not depend on
  /// which compacted versions the engine still stores. May block on the engine. Cost: a scan of all records.
  ///
  /// - Throws: `compacted`, also if compaction repeatedly interrupts the scan; `futureRevision`.
  public func hashKV(at revision: Revision = .zero) throws(StoreError) -> StoreHash {
    for _ in 0..<8 {
      if let hash = try attemptHash(at: revision) { return hash }
      // After a revision bump, the engine must be up to date for a retry. The engine thread reports write errors.
      try? writeToEngine()
    }
    throw .compacted
  }

  /// Computes the hash. Returns nil if a concurrent compaction, deletion or engine write invalidated the attempt.
  private func attemptHash(at revision: Revision) throws(StoreError) -> StoreHash? {
    completeDeletions()
    let started = try state.withLock { (state) throws(StoreError) -> HashPin? in
      let target = try state.pin(revision)
      if let deletion = state.deletions.first, deletion.revision <= target { return nil }
      return HashPin(
        target: target, present: state.revision, floor: state.floor,
        engineRevision: state.engineRevision,
        keep: target)
    }
    guard var pin = started else { return nil }
    let unwritten = recent.slice(
      from: pin.engineRevision.next, through: pin.target, maxEvents: .max)
    guard let unwritten else { return nil }
    // If no key is live, etcd hashes the versions that were newest at the compacted revision.
    if try count(KeyRange([0], end: [0]), at: pin.target) == 0 { pin.keep = Revision(pin.floor) }
    var crc = CRC32C.checksum(Bytes("key".utf8))
    crc = try hashEngine(pin, crc)
    for event in unwritten.events where isCounted(event.record, pin) {
      Self.hash(event.record, &crc)
    }
    guard state.withLock({ $0.floor }) == pin.floor else { return nil }
    return StoreHash(
      hash: crc, hashRevision: pin.target, revision: pin.present,
      compactRevision: Revision(pin.floor))
  }

  private func hashEngine(_ pin: HashPin, _ start: UInt32) throws(StoreError) -> UInt32 {
    var crc = start
    var failure: EngineError?
    let end = StoreLayout.firstKey(min(pin.engineRevision, pin.target).next)
    do throws(EngineError) {
      try unsafe engine.visit(.records, from: [], to: end) { key, value in
        do throws(EngineError) {
          let record = try unsafe StoreLayout.decodeRecord(key: key, value: value)
          if isCounted(record, pin) { Self.hash(record, &crc) }
          return true
        } catch {
          failure = error
          return false
        }
      }
      if let failure { throw failure }
    } catch {
      throw StoreError(error)
    }
    return crc
  }

  /// Returns whether a record is hashed. Every record above the compacted revision is. At or below it, only a live
  /// record that is its key's newest at the hashed revision is.
  private func isCounted(_ record: Record, _ pin: HashPin) -> Bool {
    if record.revision.main.rawValue > pin.floor { return true }
    if record.isTombstone { return false }
    return state.withLock { state in
      unsafe record.withKey { key in
        guard let newest = unsafe state.index.newest(key) else { return false }
        if newest.revision.main <= pin.keep { return newest.revision == record.revision }
        return newest.previous?.newest(atOrBelow: pin.keep)?.revision == record.revision
      }
    }
  }

  private static func hash(_ record: Record, _ crc: inout UInt32) {
    var key = ByteWriter(capacity: 18)
    key.appendBigEndian(record.revision.main.rawValue)
    key.append(UInt8(ascii: "_"))
    key.appendBigEndian(record.revision.sub)
    if record.isTombstone { key.append(UInt8(ascii: "t")) }
    crc = CRC32C.checksum(key.bytes, continuing: crc)
    crc = unsafe record.withStored { [crc] in unsafe CRC32C.checksum($0, continuing: crc) }
  }
}
