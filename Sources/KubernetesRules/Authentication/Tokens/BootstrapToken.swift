public import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
public import KeelsonPrimitives
public import KeelsonSerialization

/// A bootstrap token, with which a joining node requests its certificate. It is backed by a Secret.
///
/// Source: https://kubernetes.io/docs/reference/access-authn-authz/bootstrap-tokens.
public struct BootstrapToken: Sendable {
  private let identifier: ByteString
  private let secret: Bytes

  private static let type = ResourceType.builtIn("secrets")
  private static let secretType = "bootstrap.kubernetes.io/token"
  /// The group of all bootstrap tokens, and the required prefix of their extra groups.
  private static let group = "system:bootstrappers"

  /// Parses a token of the form `abcdef.0123456789abcdef`; nil for any other string.
  public init?(_ text: ByteString) {
    let parts = text.split(separator: ".", omittingEmptySubsequences: false)
    guard parts.count == 2, parts[0].utf8.count == 6, parts[1].utf8.count == 16,
      parts.allSatisfy({ $0.utf8.allSatisfy(Self.isPlain) })
    else { return nil }
    identifier = ByteString(parts[0])
    secret = Bytes(parts[1].utf8)
  }

  private static func isPlain(_ byte: UInt8) -> Bool {
    (UInt8(ascii: "a")...UInt8(ascii: "z")).contains(byte)
      || (UInt8(ascii: "0")...UInt8(ascii: "9")).contains(byte)
  }

  /// The storage key of the token's Secret.
  public var key: Bytes {
    Self.type.key(namespace: "kube-system", name: "bootstrap-token-\(identifier)")
  }

  /// Authenticates the token against its Secret at `seconds` since 1970. Returns nil if it is invalid or expired.
  public func requester(by record: StoredRecord, at seconds: Int64) -> UserInfo? {
    guard let object = StoredValue(record.value).object,
      Secret(object).text(\.type) == Self.secretType,
      object.metadata[\.deletionTimestamp] == nil
    else { return nil }
    func data(_ name: ByteString) -> Bytes {
      Base64.decoded(Secret(object).data.raw.string(name)) ?? []
    }
    func text(_ name: ByteString) -> ByteString { ByteString(decoding: data(name)) }
    guard isSecret(data("token-secret")), text("token-id") == identifier,
      text("usage-bootstrap-authentication") == "true"
    else { return nil }
    let expiration = text("expiration")
    if !expiration.isEmpty {
      guard let end = Timestamp.seconds(expiration), seconds < end else { return nil }
    }
    let given = text("auth-extra-groups")
    let groups = given.isEmpty ? [] : given.split(separator: ",", omittingEmptySubsequences: false)
    guard groups.allSatisfy(Self.isGroup) else { return nil }
    return UserInfo(
      "system:bootstrap:\(identifier)",
      groups: [Self.group] + Set(groups).sorted().map(ByteString.init)
    )
  }

  /// Compares `other` with the token's secret in constant time.
  private func isSecret(_ other: Bytes) -> Bool {
    other.count == secret.count && zip(secret, other).reduce(0) { $0 | ($1.0 ^ $1.1) } == 0
  }

  /// Whether a name is a valid extra group. The required prefix keeps tokens out of privileged groups.
  private static func isGroup(_ name: ByteSubstring) -> Bool {
    let start = group + ":"
    guard name.hasPrefix(start) else { return false }
    let rest = name.utf8.dropFirst(start.utf8.count)
    return (1...256).contains(rest.count) && rest.last.map(isPlain) ?? false
      && rest.allSatisfy { isPlain($0) || $0 == UInt8(ascii: ":") || $0 == UInt8(ascii: "-") }
  }
}
