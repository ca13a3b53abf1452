internal import KeelsonDocuments
public import KeelsonPrimitives

/// What the cluster encrypts, and with which keys, as kept in the store. It holds no key.
///
/// For each resource it has a *probe*: a known text as the member that last changed its write keys would store it. A member
/// or a client that cannot decrypt a probe cannot read what the others write.
public struct EncryptionRecord: Sendable {
  /// The key that writes a resource.
  public struct Writer: Hashable, Sendable, ByteStringConvertible {
    let resource: ResourcePattern
    let name: ByteString
    let id: ByteString

    public var description: ByteString {
      "\(resource.title): \(name)" + (id.isEmpty ? "" : " (\(id))")
    }
  }

  public static let key = Bytes("/keelson/kubernetes/encryption".utf8)

  private static let format: Int64 = 1
  private static let probeText = Bytes(#"{"probe":1}"#.utf8)

  /// While a KMS plugin is down, the probe is only the prefix of its values.
  private var probes: [(writer: Writer, value: Bytes)]
  /// The writers of each member that has a configuration, by its ID.
  public var members: [ByteString: [Writer]] = [:]

  /// Creates the record of some keys, without members.
  public init(_ keys: EncryptionKeys) {
    probes = zip(keys.writers, keys.rules).map { writer, rule in
      (writer, (try? rule.keys[0].sealed(Self.probeText, at: Self.key)) ?? rule.keys[0].prefix)
    }
  }

  /// Decodes the stored value.
  public init(_ stored: Bytes) throws(EncryptionError) {
    guard let value = try? Value(json: stored), value["format"] == .integer(Self.format) else {
      throw EncryptionError(
        .configuration,
        "the value of \(ByteString(decoding: Self.key)) is damaged, or from a newer release"
      )
    }
    func writer(_ entry: Value) -> Writer {
      Writer(
        resource: ResourcePattern(entry.string("resource")), name: entry.string("key"),
        id: entry.string("id"))
    }
    probes = value.list("probes").map { (writer($0), Base64.decoded($0.string("value")) ?? []) }
    for member in value["members"]?.object?.members ?? [] {
      members[member.name] = member.value.elements?.map(writer)
    }
  }

  public var encoded: Bytes {
    func entry(_ writer: Writer) -> Value {
      .object([
        "resource": .string(writer.resource.description), "key": .string(writer.name),
        "id": .string(writer.id),
      ])
    }
    var all = Value.Object()
    for (id, writers) in members { all[id] = .array(writers.map(entry)) }
    let probes = probes.map {
      entry($0.writer).with("value", .string(ByteString(Base64.encoded($0.value))))
    }
    return Value.object([
      "format": .integer(Self.format), "members": .object(all), "probes": .array(probes),
    ]).json
  }

  /// The keys of the probes.
  public var writers: [Writer] { probes.map(\.writer) }

  /// Returns the keys that a member needs to accept this record, and with which `keys` no longer write.
  public func oldKeyNames(in keys: EncryptionKeys) -> Set<ByteString> {
    Set(probes.map { keys.keyName(of: $0.value, at: Self.key) }).subtracting(keys.writingKeyNames)
      .subtracting([EncryptionKeys.clearText])
  }

  /// Throws unless `keys` can read all that the cluster writes. May call a KMS plugin, and block.
  public func checkReading(with keys: EncryptionKeys) throws(EncryptionError) {
    var failure: EncryptionError?
    for resource in writers.map(\.resource) + keys.rules.map(\.resource) {
      do throws(EncryptionError) { _ = try isWritten(resource, byFirstOf: keys) } catch {
        // The failure of a plugin must not hide a mismatch in another resource.
        if error.kind == .configuration { throw error }
        failure = error
      }
    }
    if let failure { throw failure }
  }

  /// Throws unless `keys` write a resource with the same key as the cluster. May call a KMS plugin, and block.
  public func checkWriting(_ resource: ResourcePattern, with keys: EncryptionKeys)
    throws(EncryptionError)
  {
    guard try isWritten(resource, byFirstOf: keys) else {
      throw mismatch(resource, "--encryption-provider-config writes with another key")
    }
    // One member with an outdated file does not make clear text right.
    if keys.keys(for: resource)?[0].isIdentity != false, let name = keyNames(for: resource).first {
      throw EncryptionError(
        .configuration,
        "a member writes \(resource.title) with the key \(name), and this command would write clear text"
      )
    }
  }

  /// Throws unless a value that is encrypted already has a key with which a member writes.
  public func checkWriting(_ resource: ResourcePattern, encrypted value: Bytes)
    throws(EncryptionError)
  {
    if members.isEmpty
      || keyNames(for: resource).contains(where: {
        value.starts(with: EncryptionKey.prefix(of: $0))
      })
    {
      return
    }
    throw mismatch(
      resource,
      "this value has the key \(EncryptionKeys.keyName(of: value)): give an --encryption-provider-config with both"
    )
  }

  /// The keys with which members encrypt a resource.
  private func keyNames(for resource: ResourcePattern) -> [ByteString] {
    members.values.compactMap { $0.first { $0.resource.includes(resource) }?.name }.filter {
      $0 != EncryptionKeys.clearText
    }.sorted()
  }

  private func probe(of resource: ResourcePattern) -> (name: ByteString, value: Bytes) {
    probes.first { $0.writer.resource.includes(resource) }.map { ($0.writer.name, $0.value) } ?? (
      EncryptionKeys.clearText, Self.probeText
    )
  }

  /// Reads the probe of a resource, and returns whether the key that did is the one that writes.
  private func isWritten(_ resource: ResourcePattern, byFirstOf keys: EncryptionKeys)
    throws(EncryptionError) -> Bool
  {
    let (probe, candidates) = (probe(of: resource).value, keys.keys(for: resource))
    if let index = candidates?.firstIndex(where: { $0.isKMS && $0.prefix == probe }) {
      return index == 0
    }
    do throws(EncryptionError) {
      let result = try EncryptionKeys.decrypt(probe, at: Self.key, with: candidates, mayBlock: true)
      if result.value == Self.probeText { return result.isOfFirstKey }
    } catch {
      if error.kind != .configuration { throw mismatch(resource, error.description, error.kind) }
    }
    if keys.rules.isEmpty { throw mismatch(resource, "--encryption-provider-config is not set") }
    let lack =
      probe == Self.probeText
      ? "has no identity provider for them"
      : "lacks this key for them, or has another secret under its name"
    throw mismatch(resource, "--encryption-provider-config \(lack)")
  }

  private func mismatch(
    _ resource: ResourcePattern, _ reason: ByteString, _ kind: EncryptionError.Kind = .configuration
  ) -> EncryptionError {
    let name = probe(of: resource).name
    let form = name == EncryptionKeys.clearText ? "in \(name)" : "with the key \(name)"
    return EncryptionError(kind, "the cluster writes \(resource.title) \(form), and \(reason)")
  }
}

extension EncryptionKeys {
  /// The key that writes each resource.
  public var writers: [EncryptionRecord.Writer] {
    rules.map { .init(resource: $0.resource, name: $0.keys[0].name, id: $0.keys[0].id) }
  }
}

extension [EncryptionRecord.Writer] {
  public var text: ByteString { map(\.description).joined(separator: ", ") }
}
