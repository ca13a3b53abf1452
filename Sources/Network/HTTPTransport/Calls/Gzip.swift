internal import CKeelsonZlib
package import KeelsonPrimitives

/// The `gzip` message encoding (RFC 1952), one whole message at a time.
package enum Gzip {
  /// zlib's window bits for a gzip wrapper: the largest window, plus 16.
  private static let windowBits: Int32 = 15 + 16
  private static let stepBytes = 65_536

  /// Decompresses a message.
  /// - Throws: RESOURCE_EXHAUSTED if the result exceeds `limit`, INTERNAL if the input is not gzip.
  package static func decompress(_ input: Bytes, limit: Int) throws(CallStatus) -> Bytes {
    var stream = unsafe z_stream()
    let started = unsafe inflateInit2_(
      &stream, windowBits, ZLIB_VERSION, Int32(MemoryLayout<z_stream>.size))
    guard started == Z_OK else { throw CallStatus(.internalError, "no memory to decompress") }
    defer { unsafe inflateEnd(&stream) }
    let (output, result) = unsafe run(&stream, on: input, limit: limit) {
      unsafe inflate($0, Z_NO_FLUSH)
    }
    guard output.count <= limit else {
      throw CallStatus(
        .resourceExhausted,
        "grpc: received message after decompression larger than max (\(output.count) vs. \(limit))")
    }
    guard result == Z_STREAM_END else {
      throw CallStatus(.internalError, "grpc: failed to decompress the received message")
    }
    return output
  }

  package static func compress(_ input: Bytes) -> Bytes {
    var stream = unsafe z_stream()
    // The fastest level, because peers are usually on a local network, and zlib's default memory level.
    let started = unsafe deflateInit2_(
      &stream, 1, Z_DEFLATED, windowBits, 8, Z_DEFAULT_STRATEGY, ZLIB_VERSION,
      Int32(MemoryLayout<z_stream>.size))
    invariant(started == Z_OK, "no memory to compress: \(started)")
    defer { unsafe deflateEnd(&stream) }

    let (output, result) = unsafe run(&stream, on: input, limit: .max) {
      unsafe deflate($0, Z_FINISH)
    }
    invariant(result == Z_STREAM_END, "zlib said \(result)")
    return output
  }

  /// Repeats a step of zlib until it ends, fails, or has produced more than `limit` bytes.
  private static func run(
    _ stream: UnsafeMutablePointer<z_stream>, on input: Bytes, limit: Int,
    _ step: (UnsafeMutablePointer<z_stream>) -> Int32
  ) -> (output: Bytes, result: Int32) {
    var output: Bytes = []
    var result = Z_OK
    unsafe input.withUnsafeBufferPointer { bytes in
      unsafe stream.pointee.next_in = UnsafeMutablePointer(mutating: bytes.baseAddress)
      unsafe stream.pointee.avail_in = UInt32(bytes.count)
      while result == Z_OK, output.count <= limit {
        output += unsafe Bytes(unsafeUninitializedCapacity: stepBytes) { buffer, count in
          unsafe stream.pointee.next_out = buffer.baseAddress
          unsafe stream.pointee.avail_out = UInt32(stepBytes)
          result = unsafe step(stream)
          count = unsafe stepBytes - Int(stream.pointee.avail_out)
        }
      }
    }
    return (output, result)
  }
}
