/// Who made a change to a Kubernetes object.
///
/// It is kept in its encoding, because it is written far more often than it is read. That is a
/// protobuf message with the strings `user` (1), `impersonator` (2) and `manager` (3).
public struct ChangeAuthor: Hashable, Sendable {
  /// The length at which names are cut.
  public static let authorNameBytes = 256

  public let encoded: Bytes

  public init(encoded: Bytes) { self.encoded = encoded }

  public init(user: ByteString, impersonator: ByteString = "", manager: ByteString = "") {
    var writer = ByteWriter(capacity: 96)
    func append(_ field: UInt8, _ text: ByteString) {
      if text.isEmpty { return }
      text.withUTF8 { bytes in
        let name = unsafe UnsafeRawBufferPointer(
          start: bytes.baseAddress, count: min(bytes.count, Self.authorNameBytes))
        writer.append(field << 3 | 2)
        writer.appendVarint(UInt64(name.count))
        unsafe writer.append(name)
      }
    }
    append(1, user)
    append(2, impersonator)
    append(3, manager)
    encoded = writer.bytes
  }

  /// The author of the changes that a part of Keelson makes on its own, such as a controller.
  public init(builtIn name: ByteString) { self.init(user: "system:keelson:" + name) }

  /// The user whose rights the request had.
  public var user: ByteString { field(1) }
  /// The authenticated user who acted as `user`, or an empty string.
  public var impersonator: ByteString { field(2) }
  /// The field manager, which the client chooses, or an empty string.
  public var manager: ByteString { field(3) }

  /// Returns whether a user made the change, under their own name or another.
  public func involves(_ name: ByteString) -> Bool { user == name || impersonator == name }

  private func field(_ number: UInt64) -> ByteString {
    var reader = ByteReader(encoded)
    while let tag = try? reader.readTag(), let range = try? reader.readLengthDelimited() {
      if tag.field == number { return ByteString(decoding: encoded[range]) }
    }
    return ""
  }
}

extension ChangeAuthor: CustomStringConvertible {
  /// The author as commands print it, such as `ann as deployer (kubectl-edit)`.
  public var description: String {
    (impersonator.isEmpty ? "\(user)" : "\(impersonator) as \(user)")
      + (manager.isEmpty ? "" : " (\(manager))")
  }
}
