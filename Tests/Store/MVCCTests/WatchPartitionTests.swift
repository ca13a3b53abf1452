import KeelsonPrimitives
import Testing

@testable import KeelsonMVCC

@Suite("Partitioned watches")
struct WatchPartitionTests {
  /// Partitions records by one byte of their value. 0 is in no partition, and 9 is unknown.
  private struct ByteClassifier: RecordClassifier {
    var offset = 0

    func classify(_ record: Record) -> RecordClass {
      let byte = record.value[offset]
      return byte == 0 ? .none : byte == 9 ? .unknown : .partition([byte])
    }
  }

  private typealias Matcher = WatchMatcher<Int>

  /// Returns a change between two values, of which nil means that the key does not exist.
  private func event(_ key: Bytes = [1], from old: Bytes?, to new: Bytes?) -> WatchEvent {
    func record(_ value: Bytes, _ version: Int64) -> Record {
      Record.make(
        revision: SubRevision(main: Revision(version + 1), sub: 0), createRevision: Revision(2),
        version: version, lease: .none, key: key, value: value, previous: nil)
    }
    let tombstone = Record.makeTombstone(
      revision: SubRevision(main: Revision(3), sub: 0), key: key, previous: nil)
    return WatchEvent(
      record: new.map { record($0, old == nil ? 1 : 2) } ?? tombstone,
      previous: old.map { record($0, 1) })
  }

  private func recipients(of event: WatchEvent, in matcher: Matcher) -> [Int] {
    var found: [Int] = []
    _ = matcher.forEach(interestedIn: event) { found.append($0) }
    return found.sorted()
  }

  @Test(
    "an event reaches each watch of its old or new partition once, and no other of a large group",
    arguments: [1, 2, 3])
  func againstNaiveSearch(seed: UInt64) {
    var random = WatchRandom(seed: seed)
    var matcher = Matcher()
    var watches: [Int: (range: KeyRange, offset: Int?, values: Set<Bytes>, token: Matcher.Token)] =
      [:]
    func byte() -> UInt8 { .random(in: 0...9, using: &random) }
    for number in 0..<2_000 {
      if watches.count < 40, random.chance(52) {
        let range = random.chance(50) ? KeyRange.prefix([1]) : .prefix([1, 1])
        let offset = random.chance(20) ? nil : Int.random(in: 0...1, using: &random)
        let values: Set<Bytes> = [[byte()], [byte()]]
        let partition = offset.map { WatchPartition(ByteClassifier(offset: $0), values) }
        watches[number] = (range, offset, values, matcher.insert(range, partition, number))
      } else if let id = watches.keys.sorted().randomElement(using: &random),
        let watch = watches.removeValue(forKey: id)
      {
        matcher.remove(watch.token)
      }
      let old = random.chance(20) ? nil : [byte(), byte()]
      let new = old != nil && random.chance(20) ? nil : [byte(), byte()]
      let key: Bytes = [1, byte() % 2]
      let expected = watches.filter { _, watch in
        guard watch.range.contains(key) else { return false }
        let group = watches.values.count { $0.range == watch.range && $0.offset == watch.offset }
        guard let offset = watch.offset, group >= Matcher.classifyingWatches else { return true }
        return [old, new].compactMap { $0?[offset] }.contains {
          $0 == 9 || $0 != 0 && watch.values.contains([$0])
        }
      }
      #expect(
        recipients(of: event(key, from: old, to: new), in: matcher) == expected.keys.sorted(),
        "seed \(seed), step \(number)")
    }
    for watch in watches.values { matcher.remove(watch.token) }
    #expect(matcher.isEmpty)
  }

  @Test("an event whose previous version was compacted may belong to any partition")
  func compacted() {
    for new: Bytes? in [[2], nil] {
      var change = event(from: [1], to: new)
      #expect(ByteClassifier().partitions(of: change)?.first == [1])
      change.previous = nil
      #expect(ByteClassifier().partitions(of: change) == nil)
    }
  }

  @Test("only the largest groups classify an event")
  func manyGroups() {
    var matcher = Matcher()
    for offset in 0...Matcher.classifyingGroups {
      for _ in 0..<Matcher.classifyingWatches + offset {
        _ = matcher.insert(
          .prefix([1]), WatchPartition(ByteClassifier(offset: offset), [[2]]), offset)
      }
    }
    #expect(
      Set(recipients(of: event(from: nil, to: Bytes(repeating: 1, count: 16)), in: matcher)) == [0])
  }
}
