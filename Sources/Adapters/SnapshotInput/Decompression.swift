internal import CKeelsonZlib
internal import CKeelsonZstd
internal import KeelsonPrimitives
internal import KeelsonSnapshotFile

/// Decompresses files in a bounded amount of memory. The formats' own checksums are verified.
enum Decompression {
  private static let outputBytes = 1 << 18
  /// zlib's window bits for detecting a gzip or zlib header.
  private static let detectingWindow: Int32 = 15 + 32

  /// Decompresses gzip or zlib.
  static func inflate(_ file: any RandomAccess) throws -> any RandomAccess {
    try collect { try inflate(file, to: $0) }
  }

  static func zstd(_ file: any RandomAccess) throws -> any RandomAccess {
    try collect { try zstd(file, to: $0) }
  }

  private static func collect(_ produce: ((Bytes) throws -> Void) throws -> Void) throws
    -> any RandomAccess
  {
    let output = try ScratchFile()
    var hasCheckedStart = false
    try produce { part in
      try output.append(part)
      guard !hasCheckedStart, output.byteCount >= outputBytes else { return }

      // Gigabytes of something else need not be unpacked to tell that they are no snapshot.
      hasCheckedStart = true
      if case .foreign(let advice) = try FileKind(of: output.contents()) {
        throw SnapshotError.failed(detail: advice)
      }
    }
    return try output.contents()
  }

  private static func inflate(_ file: any RandomAccess, to body: (Bytes) throws -> Void) throws {
    // zlib remembers the address of its stream.
    let stream = UnsafeMutablePointer<z_stream>.allocate(capacity: 1)
    unsafe stream.initialize(to: z_stream())
    defer { unsafe stream.deallocate() }
    let started = unsafe inflateInit2_(
      stream, detectingWindow, ZLIB_VERSION,
      Int32(MemoryLayout<z_stream>.size))
    guard started == Z_OK else { throw SnapshotError.failed(detail: "no memory to decompress it") }
    defer { unsafe inflateEnd(stream) }

    var hasEnded = false
    try unsafe run(on: file, to: body) { input, output in
      if hasEnded {
        // A gzip file can have several members, and tape archives pad it with zeros.
        guard unsafe input.contains(where: { $0 != 0 }) else { return (input.count, 0) }
        unsafe inflateReset(stream)
      }
      unsafe stream.pointee.next_in = UnsafeMutablePointer(mutating: input.baseAddress)
      unsafe stream.pointee.avail_in = UInt32(input.count)
      unsafe stream.pointee.next_out = output.baseAddress
      unsafe stream.pointee.avail_out = UInt32(output.count)

      let result = unsafe CKeelsonZlib.inflate(stream, Z_NO_FLUSH)
      guard [Z_OK, Z_STREAM_END, Z_BUF_ERROR].contains(result) else {
        let reason = unsafe stream.pointee.msg.map { unsafe String(cString: $0) }
        throw SnapshotError.corrupt(detail: "it cannot be decompressed: \(reason ?? "\(result)")")
      }
      hasEnded = result == Z_STREAM_END
      return unsafe (
        input.count - Int(stream.pointee.avail_in), output.count - Int(stream.pointee.avail_out)
      )
    }
    guard hasEnded else { throw SnapshotError.cutOff }
  }

  private static func zstd(_ file: any RandomAccess, to body: (Bytes) throws -> Void) throws {
    guard let stream = unsafe ZSTD_createDStream() else {
      throw SnapshotError.failed(detail: "no memory to decompress it")
    }
    defer { unsafe ZSTD_freeDStream(stream) }

    var hasEnded = false
    try unsafe run(on: file, to: body) { input, output in
      if hasEnded, input.count == 0 { return (0, 0) }
      var source = unsafe ZSTD_inBuffer(src: input.baseAddress, size: input.count, pos: 0)
      var target = unsafe ZSTD_outBuffer(dst: output.baseAddress, size: output.count, pos: 0)

      let result = unsafe ZSTD_decompressStream(stream, &target, &source)
      guard ZSTD_isError(result) == 0 else {
        let reason = unsafe String(cString: ZSTD_getErrorName(result))
        throw SnapshotError.corrupt(detail: "it cannot be decompressed: \(reason)")
      }
      hasEnded = result == 0
      return unsafe (source.pos, target.pos)
    }
    guard hasEnded else { throw SnapshotError.cutOff }
  }

  /// Repeats a library's step until it has consumed the file, and has no more output.
  private static func run(
    on file: any RandomAccess, to body: (Bytes) throws -> Void,
    step: (UnsafeBufferPointer<UInt8>, UnsafeMutableBufferPointer<UInt8>) throws -> (
      consumed: Int, produced: Int
    )
  ) throws {
    var output = Bytes(repeating: 0, count: outputBytes)
    try file.forEachPart { part in
      var rest = part[...]
      var isOutputFull = false
      while !rest.isEmpty || isOutputFull {
        let (consumed, produced) = try unsafe rest.withUnsafeBufferPointer { input in
          try unsafe output.withUnsafeMutableBufferPointer { try unsafe step(input, $0) }
        }
        rest = rest.dropFirst(consumed)
        isOutputFull = produced == outputBytes
        try body(Bytes(output[..<produced]))
      }
    }
  }
}
