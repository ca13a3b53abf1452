internal import CZlib
public import Primitives

/// Compresses a streamed body with gzip (RFC 1952). Each chunk is flushed, so the receiver can decompress it on
/// arrival.
///
/// Memory: 260 KiB until the last chunk. Not thread-safe.
@safe public final class GzipStream {
  /// zlib's default memory level.
  private static let memoryLevel: Int32 = 8
  /// The fastest compression level, because clients are usually on a local network.
  private static let level: Int32 = 1

  // The zlib stream. It is heap-allocated, because zlib keeps a pointer to it.
  private let state: UnsafeMutablePointer<z_stream>
  private var isOpen = true
  /// The CRC-32 and the length of the body so far, once chunks are stored instead of compressed.
  private var stored: (checksum: UInt, count: UInt)?

  public init() {
    unsafe state = .allocate(capacity: 1)
    unsafe state.initialize(to: z_stream())
    let started = unsafe deflateInit2_(
      state, Self.level, Z_DEFLATED, Gzip.windowBits, Self.memoryLevel, Z_DEFAULT_STRATEGY,
      ZLIB_VERSION, Int32(MemoryLayout<z_stream>.size))
    invariant(started == Z_OK, "no memory to compress: \(started)")
  }

  deinit {
    close()
    unsafe state.deallocate()
  }

  /// Compresses the next chunk. No call may follow one with `isLast`.
  public func compress(_ piece: Bytes, isLast: Bool) -> Bytes {
    if stored != nil { return store(piece, isLast: isLast) }
    invariant(isOpen, "something follows the end of a compressed body")
    var output: Bytes = []
    var result = Z_OK
    let flush = isLast ? Z_FINISH : Z_SYNC_FLUSH
    unsafe piece.withUnsafeBytes { bytes in
      unsafe state.pointee.next_in = UnsafeMutableRawPointer(mutating: bytes.baseAddress)?
        .assumingMemoryBound(to: UInt8.self)
      unsafe state.pointee.avail_in = UInt32(bytes.count)
      // zlib has consumed all input once it leaves output space unused. After the last chunk it returns Z_STREAM_END
      // instead.
      repeat {
        unsafe Gzip.appendStep(to: &output, &state.pointee) {
          unsafe deflate($0, flush)
        } result: {
          result = $0
        }
      } while unsafe result == Z_OK && (isLast || state.pointee.avail_out == 0)
    }
    invariant(isLast ? result == Z_STREAM_END : result != Z_STREAM_ERROR, "zlib said \(result)")
    if isLast { close() }
    return output
  }

  /// Frees zlib's memory. Later chunks are framed as they are, which suits a long and sparse stream.
  /// At least one chunk must have been compressed, because the first has the gzip header.
  public func stopCompressing() {
    stored = unsafe (state.pointee.adler, state.pointee.total_in)
    close()
  }

  /// Returns stored blocks (RFC 1951, section 3.2.4). Each flush has left the stream at a byte boundary.
  private func store(_ piece: Bytes, isLast: Bool) -> Bytes {
    var output: Bytes = []
    func append(_ number: some FixedWidthInteger) {
      unsafe withUnsafeBytes(of: number.littleEndian) { unsafe output.append(contentsOf: $0) }
    }
    func appendBlock(_ bytes: ArraySlice<UInt8>, isFinal: Bool) {
      output.append(isFinal ? 1 : 0)
      append(UInt16(bytes.count))
      append(~UInt16(bytes.count))
      output += bytes
    }

    for start in stride(from: 0, to: piece.count, by: Int(UInt16.max)) {
      appendBlock(piece[start...].prefix(Int(UInt16.max)), isFinal: false)
    }
    // Go's reader returns what it has only at an empty block.
    appendBlock([], isFinal: isLast)

    var (checksum, count) = stored ?? (0, 0)
    if !piece.isEmpty { checksum = unsafe crc32_z(checksum, piece, piece.count) }
    count &+= UInt(piece.count)
    stored = (checksum, count)
    if isLast { for number in [checksum, count] { append(UInt32(truncatingIfNeeded: number)) } }
    return output
  }

  private func close() {
    guard isOpen else { return }
    isOpen = false
    unsafe deflateEnd(state)
  }
}
