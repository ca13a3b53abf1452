internal import KeelsonCiphers
internal import KeelsonEnvironment
internal import KeelsonLinuxEnvironment
package import KeelsonPrimitives

/// The keys of a key file. The first one encrypts, and all decrypt.
public struct ArchiveKeys: Sendable {
  static let idBytes = 8
  private static let fileBytesMax = 65_536

  private(set) var all: [(id: Bytes, secret: Bytes)] = []
  let path: String
  /// Whether unencrypted objects are read although there are keys. Anyone who can write to the target could forge them.
  public var allowsUnencrypted = false

  /// Creates keys for no encryption, or for commands that read no data.
  package init() { path = "" }

  /// Reads a file with one key on each line: 32 bytes in base64. Empty lines and `#` comments are ignored.
  /// - Parameter path: nil for no encryption.
  public init(path: String?) throws(BackupFailure) {
    self.path = path ?? ""
    guard let path else { return }
    var bytes: Bytes
    do throws(FileError) {
      bytes = try LinuxFileSystem().open(path, .read).read(Self.fileBytesMax, at: 0)
    } catch {
      throw BackupFailure(description: "the key file cannot be read: \(error)")
    }
    if bytes.starts(with: [0xef, 0xbb, 0xbf]) { bytes.removeFirst(3) }
    let hint = "create one with: openssl rand -base64 32"
    for (number, line) in bytes.split(separator: 0x0a, omittingEmptySubsequences: false)
      .enumerated()
    {
      let text = String(
        decoding: line.prefix { $0 != UInt8(ascii: "#") }.filter { $0 > 0x20 }, as: UTF8.self)
      if text.isEmpty { continue }
      guard let secret = Base64.decodedWithOptionalPadding(ByteString(text)), secret.count == 32
      else {
        throw BackupFailure(
          description: "\(path):\(number + 1): a key must be 32 bytes in base64; \(hint)")
      }
      all.append(
        (Bytes(hmacSHA256(key: secret, Bytes("key ID".utf8)).prefix(Self.idBytes)), secret))
    }
    if all.isEmpty { throw BackupFailure(description: "\(path) has no key; \(hint)") }
  }

  /// The fingerprint of the key that encrypts, or an empty string without encryption.
  public var writingKeyID: String { all.first?.id.hexadecimal ?? "" }

  /// The fingerprints of all keys.
  package var ids: [String] { all.map(\.id.hexadecimal) }

  /// Whether these keys may add to a timeline that has a key. Any may follow none, which turns encryption on.
  /// Turning it off takes another target or prefix.
  package func canContinue(after keyID: String) -> Bool { keyID.isEmpty || ids.contains(keyID) }

  /// Returns the fingerprint in an object's header: empty without encryption, and nil without a header.
  package static func id(ofObject stored: Bytes) -> String? {
    guard stored.count >= FrameCodec.fixedHeaderBytes else { return nil }
    return FrameCodec.keyID(inHeader: stored)?.hexadecimal ?? ""
  }

  /// Returns the error for something that is encrypted with another key than these.
  package func mismatch(with keyID: String, of subject: String) -> BackupFailure {
    BackupFailure(
      description: "\(subject) is encrypted with the key \(keyID), and "
        + (all.isEmpty
          ? "no key file is given" : "\(path) has the wrong key: \(ids.joined(separator: ", "))"),
      kind: .wrongKey)
  }

  /// Returns the key that an object's header names, or nil for an object that is not encrypted.
  func secret(withID id: Bytes?, for object: String) throws(BackupFailure) -> Bytes? {
    guard let id else {
      if all.isEmpty || allowsUnencrypted { return nil }
      throw BackupFailure(
        description:
          "\(object) is not encrypted, although a key file is given; if it was written before"
          + " encryption was turned on, add --allow-unencrypted", kind: .wrongKey)
    }
    if let key = all.first(where: { $0.id == id }) { return key.secret }
    throw mismatch(with: id.hexadecimal, of: object)
  }
}
