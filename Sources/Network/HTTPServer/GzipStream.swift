internal import CKeelsonISAL
package import KeelsonPrimitives

/// Compresses a streamed body with gzip (RFC 1952). The receiver can decompress each chunk on arrival.
///
/// Chunks are compressed independently, so a stream holds no memory between them. Not thread-safe.
package final class GzipStream {
  /// The header: the deflate method, no flags, no time, and an unknown system.
  private static let header: Bytes = [0x1f, 0x8b, 8, 0, 0, 0, 0, 0, 0, 255]
  /// The size from which a chunk shows whether the body compresses.
  private static let sampleBytes = 65_536
  /// The number of chunks that are sent as they are before compression is tried again.
  private static let skippedChunks = 15

  private var hasBegun = false
  private var isCompressing = true
  /// Whether the last attempt saved less than an eighth of a large chunk.
  private var wasPoor = false
  private var chunksToSkip = 0
  /// The CRC-32 and the length of the body so far.
  private var checksum: UInt32 = 0
  private var count: UInt32 = 0

  package init() {}

  /// Compresses the next chunk, which must be shorter than 4 GiB. No call may follow one with `isLast`.
  package func compress(_ chunk: Bytes, isLast: Bool) -> Bytes {
    var output = exchange(&hasBegun, with: true) ? [] : Self.header
    if let blocks = deflated(chunk) {
      output += blocks
    } else {
      output.reserveCapacity(chunk.count + 128)
      for start in stride(from: 0, to: chunk.count, by: Int(UInt16.max)) {
        Self.store(chunk[start...].prefix(Int(UInt16.max)), isFinal: false, in: &output)
      }
    }
    // Go's reader returns what it has only at an empty block.
    Self.store([], isFinal: isLast, in: &output)

    checksum = unsafe crc32_gzip_refl(checksum, chunk, UInt64(chunk.count))
    count &+= UInt32(chunk.count)
    if isLast { for number in [checksum, count] { Self.append(number, to: &output) } }
    return output
  }

  /// Frames later chunks as they are, which suits a long and sparse stream.
  package func stopCompressing() { isCompressing = false }

  /// Returns nil if the chunk is not to be compressed, or would not get shorter.
  private func deflated(_ chunk: Bytes) -> Bytes? {
    guard isCompressing, !chunk.isEmpty else { return nil }
    if chunksToSkip > 0 {
      chunksToSkip -= 1
      return nil
    }

    let blocks = unsafe Bytes(unsafeUninitializedCapacity: chunk.count) { buffer, count in
      let size = UInt32(chunk.count)
      count = Int(unsafe keelson_deflate(chunk, size, buffer.baseAddress, size))
    }

    // Archives and keys, as in Secrets, take the most time to compress and gain nothing. One such
    // chunk may be a single object, so it takes two in a row.
    let isPoor =
      chunk.count >= Self.sampleBytes && (blocks.isEmpty || blocks.count > chunk.count / 8 * 7)
    if isPoor, wasPoor {
      chunksToSkip = Self.skippedChunks
    }
    wasPoor = isPoor
    return blocks.isEmpty ? nil : blocks
  }

  /// Appends a stored block (RFC 1951, section 3.2.4).
  private static func store(_ bytes: ArraySlice<UInt8>, isFinal: Bool, in output: inout Bytes) {
    output.append(isFinal ? 1 : 0)
    append(UInt16(bytes.count), to: &output)
    append(~UInt16(bytes.count), to: &output)
    output += bytes
  }

  private static func append(_ number: some FixedWidthInteger, to output: inout Bytes) {
    unsafe withUnsafeBytes(of: number.littleEndian) { unsafe output.append(contentsOf: $0) }
  }
}
