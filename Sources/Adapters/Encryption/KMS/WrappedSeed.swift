internal import KeelsonPrimitives

/// A seed that a KMS plugin has encrypted, with everything that the plugin needs to decrypt it.
struct WrappedSeed: Hashable, Sendable {
  var ciphertext: Bytes = []
  var keyID: Bytes = []
  /// The entries of the protobuf map, encoded and sorted.
  var annotations: [Bytes] = []
  /// Whether each value has its own key, derived from the seed. Otherwise the seed is the AES key, as before Kubernetes 1.29.
  var derivesKeys = true

  var isValid: Bool {
    let sizes = 1...EncryptionLimits.kmsFieldBytes
    // The limit is for names and values, so allow for the encoding of each entry.
    return sizes.contains(ciphertext.count) && sizes.contains(keyID.count)
      && annotations.reduce(0) { $0 + max(1, $1.count - 8) } <= EncryptionLimits.kmsAnnotationBytes
  }

  // `Array` would hash byte by byte.
  func hash(into hasher: inout Hasher) {
    unsafe ciphertext.withUnsafeBytes { unsafe hasher.combine(bytes: $0) }
  }

  /// Decodes the stored `EncryptedObject` message in a range of a value. Returns nil if it is invalid.
  static func decode(_ value: Bytes, from start: Int) -> (
    seed: WrappedSeed, data: ArraySlice<UInt8>
  )? {
    var (seed, data, type) = (WrappedSeed(), value[0..<0], 0 as UInt64)
    var reader = ByteReader(value, in: start..<value.count)
    do throws(DecodingError) {
      while !reader.isAtEnd {
        switch try reader.readTag() {
        case (1, 2): data = value[try reader.readLengthDelimited()]
        case (2, 2): seed.keyID = Bytes(value[try reader.readLengthDelimited()])
        case (3, 2): seed.ciphertext = Bytes(value[try reader.readLengthDelimited()])
        case (4, 2): seed.annotations.append(Bytes(value[try reader.readLengthDelimited()]))
        case (5, 0): type = try reader.readVarint()
        case (_, let wireType): try reader.skipField(wireType: wireType)
        }
      }
    } catch { return nil }
    seed.annotations.sort { isOrdered($0, before: $1) }
    seed.derivesKeys = type == 1
    return type <= 1 && seed.isValid ? (seed, data) : nil
  }

  /// Returns the `EncryptedObject` message for encrypted data.
  func encoded(with data: Bytes) -> Bytes {
    var writer = ByteWriter(capacity: data.count + ciphertext.count + keyID.count + 64)
    writer.appendBytesField(1, data)
    writer.appendBytesField(2, keyID)
    writer.appendBytesField(3, ciphertext)
    for entry in annotations { writer.appendBytesField(4, entry) }
    writer.appendBoolField(5, derivesKeys)
    return writer.bytes
  }
}
