internal import KeelsonAPIMachinery
internal import KeelsonAuthentication
public import KeelsonPrimitives
internal import KeelsonSerialization

/// A resource as an EncryptionConfiguration names it: `secrets`, `widgets.example.com`, `*.apps`, `*.` or `*.*`.
public struct ResourcePattern: Hashable, Sendable, ByteStringConvertible {
  public let plural: ByteString
  public let group: ByteString

  /// Stands for Keelson's own keys. No configuration can name it, because it has capital letters.
  static let credentials = ResourcePattern("Credentials")
  /// The keys of Keelson's own credentials.
  public static let credentialKeys = [StoredCA.key, StoredTokenKeys.key]

  static func holdsCredentials(_ key: Bytes) -> Bool {
    credentialKeys.contains(key) || key.starts(with: ApplySetKeys.prefix)
  }

  init(_ text: ByteString) {
    plural = ByteString(text.prefix { $0 != "." })
    group = ByteString(text.dropFirst(plural.count + 1))
  }

  /// Returns the resource of a key in the store. Nil if it has none, as the keys of the allocators, which are never encrypted.
  public init?(key: Bytes) {
    if Self.holdsCredentials(key) {
      self = .credentials
    } else if let type = ResourceTable.kubernetes.type(ofKey: key) {
      self.init(type)
    } else {
      self.init(customKey: key)
    }
  }

  init(_ type: ResourceType) {
    plural = type.plural
    // Both groups of Events share their keys, and the core group decides.
    group = type.group == "events.k8s.io" ? "" : type.group
  }

  /// Parses `/registry/GROUP/PLURAL/…`, where the group has a dot.
  init?(customKey key: Bytes) {
    guard key.starts(with: ResourceType.root.utf8) else { return nil }
    let path = key.dropFirst(ResourceType.root.utf8.count)
    guard path.prefix(while: { $0 != UInt8(ascii: "/") }).contains(UInt8(ascii: ".")) else {
      return nil
    }
    let parts = path.split(
      separator: UInt8(ascii: "/"), maxSplits: 2, omittingEmptySubsequences: false)
    guard parts.count == 3 else { return nil }
    (group, plural) = (
      ByteString(decoding: parts[0]), ByteString(decoding: parts[1])
    )
  }

  /// Returns whether this pattern matches every resource that `other` matches.
  func includes(_ other: ResourcePattern) -> Bool {
    self == other
      || other != .credentials && plural == "*" && (group == "*" || group == other.group)
  }

  /// Whether the pattern matches a built-in resource, or could match a custom one.
  var mayExist: Bool {
    if group == "*" { return true }
    let builtIn = ResourceTable.kubernetes.types(inGroup: group)
    if !builtIn.isEmpty { return plural == "*" || builtIn.contains { $0.plural == plural } }
    let name = plural == "*" ? group : description
    return group.contains(".")
      && name.allSatisfy { $0.isASCIIAlphanumeric || ".-".contains($0) }
  }

  public var description: ByteString {
    group.isEmpty && plural != "*" ? plural : "\(plural).\(group)"
  }

  /// The name in messages.
  public var title: ByteString { self == .credentials ? "Keelson's own keys" : description }
}
