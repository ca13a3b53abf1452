internal import CKeelsonZstd
internal import KeelsonCiphers
internal import KeelsonPrimitives

/// Compresses and protects the frames of one object (formats 1 and 2, which differ only in their entries).
///
/// An object is a header and frames. The header has `KLSA`, the format, whether it is encrypted, the key's ID (8 bytes),
/// a random salt (32), and the object's name after its length (2). A frame has its length (4 bytes, with the highest bit
/// set in the last frame), and a zstd frame. Numbers are big-endian.
///
/// With a key, the zstd frame is sealed with AES-256-GCM under HMAC-SHA256(key, salt). The nonce is the frame's number
/// (8 bytes) and the last-frame bit (4), and the header is the associated data. Without a key, a CRC-32C of header,
/// nonce and zstd frame follows. Either way, a frame is valid only at its place in an object of its name.
struct FrameCodec {
  static let format: UInt8 = 2
  static let fixedHeaderBytes = 48
  static let lastFrameBit: UInt32 = 1 << 31
  static let storedBytesMax = ZSTD_compressBound(ArchiveLimits.frameBytes) + AESGCM.tagBytes
  private static let magic = Bytes("KLSA".utf8)
  /// The fastest of zstd's regular levels, because it runs beside requests.
  private static let level: Int32 = 1

  let header: Bytes
  private let cipher: AESGCM?
  private var number: UInt64 = 0

  /// Creates the codec of a new object.
  init(writing name: String, keys: ArchiveKeys) {
    let salt = (0..<32).map { _ in UInt8.random(in: .min ... .max) }
    var writer = ByteWriter(appendingTo: Self.magic + [Self.format, keys.all.isEmpty ? 0 : 1])
    writer.append(keys.all.first?.id ?? Bytes(repeating: 0, count: ArchiveKeys.idBytes))
    writer.append(salt)
    writer.appendBigEndian(UInt16(name.utf8.count))
    writer.append(Bytes(name.utf8))
    self.init(header: writer.bytes, secret: keys.all.first?.secret)
  }

  /// Creates the codec of a stored object, whose header it takes from `read`.
  init(reading name: String, keys: ArchiveKeys, from read: (Int) throws -> Bytes) throws {
    let fixed = try read(Self.fixedHeaderBytes)
    guard fixed.starts(with: Self.magic), fixed[4] > 0, fixed[5] <= 1 else {
      throw BackupFailure.damaged(name, "it is not an object of a backup archive")
    }
    guard fixed[4] <= Self.format else {
      throw BackupFailure(
        description: "\(name) has format \(fixed[4]), which needs a newer release")
    }
    let written = try read(Int(fixed[46]) << 8 | Int(fixed[47]))
    guard written.elementsEqual(name.utf8) else {
      let other = String(
        decoding: written.prefix(200).map { (0x20..<0x7f).contains($0) ? $0 : 0x3f }, as: UTF8.self)
      throw BackupFailure.damaged(name, "it was written as \(other)")
    }
    let secret = try keys.secret(withID: Self.keyID(inHeader: fixed), for: name)
    self.init(header: fixed + written, secret: secret)
  }

  /// Returns the key's ID, or nil if the object is not encrypted.
  static func keyID(inHeader header: Bytes) -> Bytes? {
    header[5] == 1 ? Bytes(header[6..<14]) : nil
  }

  private init(header: Bytes, secret: Bytes?) {
    self.header = header
    cipher = secret.map {
      AESGCM(key: hmacSHA256(key: $0, Bytes(header[14..<46])), associatedData: header)
    }
  }

  /// Returns the next frame, with its length in front.
  mutating func encode(_ content: ArraySlice<UInt8>, isLast: Bool) -> Bytes {
    let bound = ZSTD_compressBound(content.count)
    var frame = unsafe Bytes(unsafeUninitializedCapacity: bound + AESGCM.tagBytes) {
      output, count in
      count = unsafe content.withUnsafeBytes {
        unsafe ZSTD_compress(output.baseAddress, bound, $0.baseAddress, $0.count, Self.level)
      }
      invariant(ZSTD_isError(count) == 0, "zstd failed to compress: error \(count)")
    }
    let nonce = nextNonce(isLast: isLast)
    if let cipher { cipher.seal(&frame, nonce: nonce) } else { frame += checksum(frame, nonce) }
    var writer = ByteWriter(capacity: frame.count + 4)
    writer.appendBigEndian(UInt32(frame.count) | (isLast ? Self.lastFrameBit : 0))
    writer.append(frame)
    return writer.bytes
  }

  /// Returns the content of the next frame, or nil if it is not authentic or too large.
  mutating func decode(_ stored: consuming Bytes, isLast: Bool) -> Bytes? {
    let nonce = nextNonce(isLast: isLast)
    var frame = stored
    if let cipher {
      guard cipher.open(&frame, nonce: nonce) else { return nil }
    } else {
      let expected = Bytes(frame.suffix(4))
      frame.removeLast(expected.count)
      guard checksum(frame, nonce) == expected else { return nil }
    }
    let declared = unsafe ZSTD_getFrameContentSize(frame, frame.count)
    guard declared <= ArchiveLimits.frameBytes else { return nil }
    let content = unsafe Bytes(unsafeUninitializedCapacity: Int(declared)) { output, count in
      let result = unsafe ZSTD_decompress(output.baseAddress, Int(declared), frame, frame.count)
      count = ZSTD_isError(result) == 0 ? result : 0
    }
    return content.count == declared ? content : nil
  }

  private mutating func nextNonce(isLast: Bool) -> Bytes {
    var nonce = ByteWriter(capacity: 12)
    nonce.appendBigEndian(number)
    nonce.appendBigEndian(isLast ? 1 as UInt32 : 0)
    number += 1
    return nonce.bytes
  }

  private func checksum(_ frame: Bytes, _ nonce: Bytes) -> Bytes {
    var writer = ByteWriter(capacity: 4)
    writer.appendBigEndian(CRC32C.checksum(frame, continuing: CRC32C.checksum(header + nonce)))
    return writer.bytes
  }
}
