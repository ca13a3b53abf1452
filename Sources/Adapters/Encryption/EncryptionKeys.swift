internal import Glibc
internal import KeelsonAPIMachinery
internal import KeelsonDescriptors
internal import KeelsonDocuments
public import KeelsonPrimitives

/// The keys of one EncryptionConfiguration, by resource. Values have kube-apiserver's formats.
public final class EncryptionKeys: Sendable {
  public struct Decrypted: Sendable {
    public var value: Bytes
    /// Whether the value was read by the key that writes.
    package var isOfFirstKey = true
    /// Whether writing the value again would encrypt it with another key.
    public var isStale = false
  }

  typealias Rule = (resource: ResourcePattern, keys: [EncryptionKey])

  /// No configuration: everything is written in clear text.
  public static let none = EncryptionKeys([], [])

  let rules: [Rule]
  /// Where objects are stored. All methods take stored keys, because values are bound to those.
  package let prefix: StoragePrefix
  private let providers: [KMSProvider]
  /// The key prefixes of the built-in resources that have a rule.
  private let builtIn: [(prefix: Bytes, keys: [EncryptionKey])]
  private let coversCustomResources: Bool
  /// Whether some resource lacks `identity`, so that its values are refused in clear text.
  private let refusesClearText: Bool

  private init(
    _ configured: [Rule], _ providers: [KMSProvider], _ prefix: StoragePrefix = .standard
  ) {
    self.prefix = prefix
    self.providers = providers
    // Keelson's own keys are written like Secrets, or else like the first encrypted resource. Every key reads them.
    let encrypting = configured.filter { !$0.keys[0].isIdentity }
    let secrets = configured.first {
      $0.resource.includes(ResourcePattern("secrets")) && !$0.keys[0].isIdentity
    }
    let writer = (secrets ?? encrypting.first)?.keys[0] ?? .identity
    rules =
      configured.isEmpty
      ? [] : configured + [(.credentials, [writer, .identity] + configured.flatMap(\.keys))]
    builtIn =
      configured.isEmpty
      ? []
      : ResourceTable.kubernetes.types.compactMap { type in
        configured.first { $0.resource.includes(ResourcePattern(type)) }.map {
          (type.prefix(), $0.keys)
        }
      }
    coversCustomResources = configured.contains {
      $0.resource.group == "*" || $0.resource.group.contains(".")
    }
    refusesClearText = configured.contains { !$0.keys.contains(where: \.isIdentity) }
  }

  /// Parses a configuration. It calls no KMS plugin, so `refresh` must precede the first write.
  /// - Parameter previous: the keys that these replace. Unchanged KMS providers keep their seeds.
  public convenience init(
    _ text: Bytes, path: ByteString, replacing previous: EncryptionKeys = .none
  )
    throws(EncryptionError)
  {
    let configuration: EncryptionConfiguration
    do throws(SyntaxError) { configuration = try EncryptionConfiguration(text) } catch {
      throw EncryptionError(.configuration, "\(path):\(error.position): \(error.message)")
    }
    var providers: [KMSProvider] = []
    func provider(_ settings: KMSPlugin.Settings) -> KMSProvider {
      if let known = providers.first(where: { $0.plugin.settings == settings }) { return known }
      providers.append(
        previous.providers.first { $0.plugin.settings == settings } ?? KMSProvider(settings))
      return providers[providers.count - 1]
    }
    let rules = configuration.rules.map {
      ($0.resource, $0.keys.map { EncryptionKey($0, kms: provider) })
    }
    self.init(rules, providers)
  }

  /// Returns the same keys for objects under another prefix.
  package func under(_ prefix: StoragePrefix) -> EncryptionKeys {
    EncryptionKeys(rules.filter { $0.resource != .credentials }, providers, prefix)
  }

  package var isConfigured: Bool { !rules.isEmpty }

  /// Throws if a rule cannot match anything. After a misspelt name, a member would store in clear
  /// text what it was told to encrypt.
  package func checkResources() throws(EncryptionError) {
    let unknown = rules.map(\.resource).filter { $0 != .credentials && !$0.mayExist }
    if unknown.isEmpty { return }
    let names = unknown.map { "'\($0)'" as ByteString }.joined(separator: ", ")
    throw EncryptionError(
      .configuration,
      "names an unknown resource, for which nothing would be encrypted: \(names). Correct or remove it"
    )
  }

  /// Returns the contents of a configuration file.
  public static func text(of path: ByteString) throws(EncryptionError) -> Bytes {
    if let text = Descriptor.contents(of: String(path)) { return text }
    throw EncryptionError(.configuration, "\(path): \(unsafe String(cString: strerror(errno)))")
  }

  // MARK: Values

  func keys(for resource: ResourcePattern) -> [EncryptionKey]? {
    rules.first { $0.resource.includes(resource) }?.keys
  }

  private func keys(at key: Bytes) -> [EncryptionKey]? {
    let key = prefix.isStandard ? key : prefix.canonical(key)
    for entry in builtIn where key.count >= entry.prefix.count {
      if unsafe memcmp(key, entry.prefix, entry.prefix.count) == 0 { return entry.keys }
    }
    if coversCustomResources, let resource = ResourcePattern(customKey: key) {
      return keys(for: resource)
    }
    return ResourcePattern.holdsCredentials(key) ? keys(for: .credentials) : nil
  }

  /// Returns whether the configuration has a rule for a key, or for the key prefix of a resource.
  public func covers(_ key: Bytes) -> Bool { keys(at: key) != nil }

  /// Returns whether new values at a key are encrypted.
  public func encrypts(_ key: Bytes) -> Bool { keys(at: key)?[0].isIdentity == false }

  /// Returns whether `decrypt` may do anything but return the value. It only looks at the first bytes.
  public func mayChange(_ value: Span<UInt8>) -> Bool {
    refusesClearText || Self.isEncrypted(value)
  }

  public static func isEncrypted(_ value: Span<UInt8>) -> Bool {
    let marker = EncryptionKey.marker
    guard value.count >= marker.count else { return false }
    for index in marker.indices where value[index] != marker[index] { return false }
    return true
  }

  /// Returns the stored form of a value. It never calls a KMS plugin.
  public func encrypt(_ value: Bytes, at key: Bytes) throws(EncryptionError) -> Bytes {
    try keys(at: key)?[0].sealed(value, at: key) ?? value
  }

  /// - Parameter mayBlock: whether a KMS plugin may be called. If it must be and may not, this throws `wouldBlock`.
  public func decrypt(_ value: Bytes, at key: Bytes, mayBlock: Bool = true) throws(EncryptionError)
    -> Decrypted
  {
    try Self.decrypt(value, at: key, with: keys(at: key), mayBlock: mayBlock)
  }

  static func decrypt(_ value: Bytes, at key: Bytes, with keys: [EncryptionKey]?, mayBlock: Bool)
    throws(EncryptionError) -> Decrypted
  {
    // Keys may share a name, so a failure does not end the search.
    for (index, candidate) in (keys ?? [.identity]).enumerated() {
      guard let (plaintext, isStale) = try candidate.opened(value, at: key, mayBlock: mayBlock)
      else { continue }
      return Decrypted(value: plaintext, isOfFirstKey: index == 0, isStale: isStale || index > 0)
    }
    throw EncryptionError(
      .configuration,
      isEncrypted(value.span)
        ? "the value is encrypted with \(keyName(of: value)), and no key of --encryption-provider-config for this resource decrypts it"
        : "the value is in clear text, and --encryption-provider-config has no identity provider for this resource"
    )
  }

  // MARK: Keys

  /// Returns the key that a stored value names, such as `aescbc:v1:key1`, or `clearText`.
  public static func keyName(of value: Bytes) -> ByteString { EncryptionKey.label(of: value) }

  public static let clearText = EncryptionKey.identityName

  /// Returns the key of a stored value, unless it is the one that writes there. It calls no KMS plugin.
  public func oldKeyName(of value: Bytes, at key: Bytes) -> ByteString? {
    let name = keyName(of: value, at: key)
    return name == label(of: keys(at: key)?[0] ?? .identity) ? nil : name
  }

  /// Returns the key that a value of another `--etcd-prefix` needs, if that is an old key of this
  /// configuration. It calls no KMS plugin.
  package func oldKeyName(ofForeign value: Bytes, at key: Bytes) -> ByteString? {
    guard Self.isEncrypted(value.span) else { return nil }
    let found = keys(for: .credentials)?.first {
      if $0.isKMS { return value.starts(with: $0.prefix) }
      return (try? $0.opened(value, at: key, mayBlock: false)) != nil
    }
    guard let found else { return nil }
    let name = found.isKMS ? Self.keyName(of: value) : label(of: found)
    return writingKeyNames.contains(name) ? nil : name
  }

  /// Names are not unique, and may contain colons, so a local key is identified by decrypting the value.
  func keyName(of value: Bytes, at key: Bytes) -> ByteString {
    let named = Self.keyName(of: value)
    if named == Self.clearText || named.hasPrefix("kms:v2:") { return named }
    let found = keys(for: .credentials)?.first {
      (try? $0.opened(value, at: key, mayBlock: false)) != nil
    }
    return found.map(label) ?? named + " (not in the configuration)"
  }

  private func label(of key: EncryptionKey) -> ByteString {
    let isAmbiguous = rules.contains { $0.keys.contains { $0.name == key.name && $0.id != key.id } }
    return isAmbiguous ? "\(key.name) (fingerprint \(key.id))" : key.label
  }

  /// The names of the keys that write some resource.
  var writingKeyNames: Set<ByteString> { Set(rules.map { label(of: $0.keys[0]) }) }

  /// The names of the keys that only read.
  public var oldKeyNames: Set<ByteString> {
    Set(rules.flatMap(\.keys).map(label)).subtracting(writingKeyNames).subtracting([Self.clearText])
  }

  /// Polls the KMS plugins that are due. Blocks. Call it about once a second.
  /// - Returns: whether a value that could not be decrypted has become readable.
  @discardableResult
  public func refresh() -> Bool { providers.map { $0.refresh() }.contains(true) }

  /// The failures of the KMS plugins that are down.
  public var outages: [EncryptionError] { providers.compactMap(\.outage) }
}
