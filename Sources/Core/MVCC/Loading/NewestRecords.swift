internal import Primitives

/// The newest record of each key during loading: an open-addressing hash table that does not copy the keys.
struct NewestRecords {
  private var records: [Record] = []
  private var hashes: [UInt32] = []
  /// For each bucket, an index into `records`, or -1.
  private var places: [Int32]

  init() { places = [Int32](repeating: -1, count: 1 << 10) }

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
    var place = Int(hash) & (places.count - 1)
    while places[place] >= 0 {
      let slot = Int(places[place])
      if hashes[slot] == hash, Self.haveSameKey(record, records[slot]) {
        return (slot, false)
      }
      place = (place + 1) & (places.count - 1)
    }
    places[place] = Int32(records.count)
    records.append(record)
    hashes.append(hash)
    if records.count * 2 > places.count { grow() }
    return (records.count - 1, true)
  }

  private mutating func grow() {
    invariant(records.count < Int(Int32.max) / 2, "\(records.count) keys are too many")
    places = [Int32](repeating: -1, count: places.count * 4)
    for (slot, hash) in hashes.enumerated() {
      var place = Int(hash) & (places.count - 1)
      while places[place] >= 0 { place = (place + 1) & (places.count - 1) }
      places[place] = Int32(slot)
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
