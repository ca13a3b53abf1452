internal import KeelsonCiphers
internal import KeelsonPrimitives
internal import KeelsonSerialization

/// One key of a provider, and the stored format of its values.
struct EncryptionKey: Sendable {
  private enum Cipher {
    case identity
    case aescbc(AESCBC)
    case aesgcm(Bytes)
    case secretbox(SecretBox)
    case kms(KMSProvider)
  }

  /// The start of every encrypted value.
  static let marker = Bytes("k8s:enc:".utf8)
  static let identity = EncryptionKey(.identity) { KMSProvider($0) }
  static let identityName = "clear text"

  private let cipher: Cipher
  /// The start of this key's values, such as `k8s:enc:aescbc:v1:key1:`. Empty for `identity`.
  let prefix: Bytes
  /// The provider and the key's name, such as `aescbc:v1:key1`.
  let name: ByteString
  private let fingerprint: ByteString

  init(_ key: EncryptionConfiguration.Key, kms: (KMSPlugin.Settings) -> KMSProvider) {
    switch key {
    case .identity: (cipher, name, fingerprint) = (.identity, Self.identityName, "")
    case .kms(let settings):
      (cipher, name, fingerprint) = (.kms(kms(settings)), "kms:v2:" + settings.name, "")
    case .local(let provider, let keyName, let secret):
      name = "\(provider.rawValue):v1:\(keyName)"
      fingerprint = ByteString(
        Bytes(hmacSHA256(key: secret, Bytes("fingerprint".utf8)).prefix(4)).hexadecimal)
      cipher =
        switch provider {
        case .aescbc: .aescbc(AESCBC(key: secret))
        case .aesgcm: .aesgcm(secret)
        case .secretbox: .secretbox(SecretBox(key: secret))
        }
    }
    prefix = if case .identity = cipher { [] } else { Self.prefix(of: name) }
  }

  static func prefix(of name: ByteString) -> Bytes { marker + name.utf8 + ":".utf8 }

  var isIdentity: Bool { prefix.isEmpty }

  var isKMS: Bool { if case .kms = cipher { true } else { false } }

  /// The name for messages, such as `aescbc:v1:key1`. That of a KMS provider includes its current key ID.
  var label: ByteString {
    guard isKMS, !id.isEmpty else { return name }
    return name + Self.suffix(keyID: id)
  }

  /// Tells keys of one name apart: a fingerprint of the secret, or the KMS key ID, which is empty until the plugin has responded.
  var id: ByteString {
    guard case .kms(let provider) = cipher else { return fingerprint }
    return ByteString(decoding: provider.keyID ?? [])
  }

  /// Returns the key that a stored value names. Without a configuration, a name with a colon is cut off there.
  static func label(of value: Bytes) -> ByteString {
    guard value.starts(with: marker) else { return identityName }
    let parts = value.dropFirst(marker.count).prefix(256)
      .split(separator: UInt8(ascii: ":"), maxSplits: 3, omittingEmptySubsequences: false)
    let name = parts.prefix(min(3, parts.count - 1)).map { ByteString(decoding: $0) }
      .joined(separator: ":")
    guard name.hasPrefix("kms:v2:"),
      let wrapped = WrappedSeed.decode(value, from: parts[3].startIndex)
    else { return name }
    return name + suffix(keyID: ByteString(decoding: wrapped.seed.keyID))
  }

  private static func suffix(keyID: ByteString) -> ByteString { " (key ID \(keyID))" }

  /// Returns the stored form of a value. `aesgcm` and `kms` bind it to its key in the store.
  func sealed(_ plaintext: Bytes, at key: Bytes) throws(EncryptionError) -> Bytes {
    switch cipher {
    case .identity: plaintext
    case .aescbc(let cipher): prefix + cipher.sealed(plaintext)
    case .aesgcm(let secret): prefix + AESGCM(key: secret, associatedData: key).sealed(plaintext)
    case .secretbox(let cipher): prefix + cipher.sealed(plaintext)
    case .kms(let provider): prefix + (try provider.sealed(plaintext, at: key))
    }
  }

  /// Decrypts a stored value. Returns nil if it is not of this key.
  func opened(_ value: Bytes, at key: Bytes, mayBlock: Bool) throws(EncryptionError) -> (
    plaintext: Bytes, isStale: Bool
  )? {
    guard value.starts(with: prefix) else { return nil }
    let box = value[prefix.count...]
    let plaintext: Bytes?
    switch cipher {
    case .identity: plaintext = value.starts(with: Self.marker) ? nil : value
    // Without a MAC, only the format shows a wrong key. Its garbage must not be rewritten in place of the object.
    case .aescbc(let cipher):
      plaintext = cipher.opened(box).flatMap { Self.isPlausible($0, at: key) ? $0 : nil }
    case .aesgcm(let secret): plaintext = AESGCM(key: secret, associatedData: key).opened(box)
    case .secretbox(let cipher): plaintext = cipher.opened(box)
    case .kms(let provider):
      return try provider.opened(value, from: prefix.count, at: key, mayBlock: mayBlock)
    }
    return plaintext.map { ($0, false) }
  }

  private static func isPlausible(_ bytes: Bytes, at key: Bytes) -> Bool {
    isObject(bytes) || key.starts(with: ApplySetKeys.prefix) && isChunk(bytes)
  }

  /// Returns whether bytes may be part of an apply set's version: JSON lines, cut at any byte.
  private static func isChunk(_ bytes: Bytes) -> Bool {
    let sample = bytes.prefix(256)
    guard sample.allSatisfy({ $0 >= 0x20 || $0 == UInt8(ascii: "\n") }) else { return false }
    // Short garbage may look like text, but a short chunk is the last, and ends a line.
    let endings = [Bytes("}\n".utf8), Bytes("\n".utf8)]
    return sample.count < bytes.count || endings.contains(Bytes(bytes.suffix(2)))
  }

  /// Returns whether bytes start as a stored object does, in protobuf, CBOR or JSON.
  private static func isObject(_ bytes: Bytes) -> Bool {
    bytes.starts(with: "k8s\0".utf8) || bytes.starts(with: [0xd9, 0xd9, 0xf7])
      || bytes.first == UInt8(ascii: "{") && bytes.last { $0 > 0x20 } == UInt8(ascii: "}")
  }
}
