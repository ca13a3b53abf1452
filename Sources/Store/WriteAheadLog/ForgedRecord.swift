package import KeelsonPrimitives

/// A value that imitates log records. Simulated clients store it to test that checksum salts prevent misparsing.
package enum ForgedRecord {
  /// A value that contains valid records of a far later batch, wherever it lands in the first segment of an unsalted
  /// log.
  package static let value: Bytes = {
    let header = SegmentHeader(
      isReset: true, isRecycled: false, sequence: 1, salt: 0, previousIndex: .zero,
      previousTerm: .zero, hardState: HardState(), previousEnd: 0)
    let buffer = RecordBuffer()
    _ = unsafe buffer.append(
      .entry, index: LogIndex(1), term: Term(1),
      payload: UnsafeRawBufferPointer(start: nil, count: 0))
    buffer.seal(batch: 1_000_000, seed: header.seed)
    // Records are 8-byte aligned. The extra byte gives each copy a different alignment.
    let copy = unsafe Bytes(buffer.bytes) + [0]
    return Bytes((0..<16).map { _ in copy }.joined())
  }()
}
