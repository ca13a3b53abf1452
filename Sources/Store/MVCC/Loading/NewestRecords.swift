internal import KeelsonPrimitives

/// The newest record of each key during loading: an open-addressing hash table that does not copy the keys.
struct NewestRecords {
  private var records: [Record] = []
  private var hashes: [UInt32] = []
  /// For each bucket, an index into `records`, or -1.
  private var buckets: [Int32]

  init() { buckets = [Int32](repeating: -1, count: 1 << 10) }

  var count: Int { records.count }

  static func keyHash(of record: Record) -> UInt32 {
    unsafe record.withKey { key in
      var hasher = Hasher()
      unsafe hasher.combine(bytes: key)
      return UInt32(truncatingIfNeeded: hasher.finalize())
    }
  }

  /// The newest record found for a key so far.
  subscript(slot: Int) -> Record {
    get { records[slot] }
    set { records[slot] = newValue }
  }

  /// Returns the slot of the record's key. If the key is new, inserts the record.
  mutating func slot(of record: Record, keyHash hash: UInt32) -> (slot: Int, isNew: Bool) {
    var bucket = Int(hash) & (buckets.count - 1)
    while buckets[bucket] >= 0 {
      let slot = Int(buckets[bucket])
      if hashes[slot] == hash, Self.haveSameKey(record, records[slot]) {
        return (slot, false)
      }
      bucket = (bucket + 1) & (buckets.count - 1)
    }
    buckets[bucket] = Int32(records.count)
    records.append(record)
    hashes.append(hash)
    if records.count * 2 > buckets.count { grow() }
    return (records.count - 1, true)
  }

  private mutating func grow() {
    invariant(records.count < Int(Int32.max) / 2, "\(records.count) keys are too many")
    buckets = [Int32](repeating: -1, count: buckets.count * 4)
    for (slot, hash) in hashes.enumerated() {
      var bucket = Int(hash) & (buckets.count - 1)
      while buckets[bucket] >= 0 { bucket = (bucket + 1) & (buckets.count - 1) }
      buckets[bucket] = Int32(slot)
    }
  }

  private static func haveSameKey(_ left: Record, _ right: Record) -> Bool {
    unsafe left.withKey { leftKey in unsafe right.withKey { unsafe compare(leftKey, $0) == 0 } }
  }

  /// Removes all records and returns them sorted by key.
  mutating func takeSortedByKey() -> [Record] {
    var taken: [Record] = []
    swap(&taken, &records)
    return KeySort.sorted(taken)
  }
}
