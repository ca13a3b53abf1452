public import KeelsonAPIMachinery
internal import KeelsonAPITypes
public import KeelsonDocuments
public import KeelsonPrimitives
public import KeelsonSerialization

/// A Secret of the type `kubernetes.io/service-account-token`. Its token may not be populated yet.
public struct StoredToken {
  public static let type = ResourceType.builtIn("secrets")
  public static let uidAnnotation = "kubernetes.io/service-account.uid"
  private static let nameAnnotation = "kubernetes.io/service-account.name"
  private static let accounts = ResourceType.builtIn("serviceaccounts")

  public let namespace: ByteString
  public let name: ByteString
  public let account: ByteString
  /// The ServiceAccount's UID; empty until the token controller has set it.
  public let accountUID: ByteString
  public let isDeleted: Bool
  /// The Secret's base64-encoded data.
  public let data: Value

  private static let secretType = "kubernetes.io/service-account-token"
  private static let form = StoredForm(type)
  private static let typeField = MessageLookup((\Secret.type).fieldNames, of: type)

  /// A cheap filter that rules out most other Secrets without decoding them.
  public static func mayBe(_ record: StoredRecord) -> Bool {
    guard let typeField, let secret = form.flatMap({ StoredMessage(record.value, $0) }) else {
      return true
    }
    return typeField.text(in: secret) == secretType
  }

  /// Decodes a token Secret; nil if the Secret has another type or names no service account.
  public init?(_ record: StoredRecord) {
    guard let secret = StoredValue(record.value).object,
      Secret(secret).text(\.type) == Self.secretType,
      let identity = Self.type.identity(ofKey: record.key)
    else { return nil }
    namespace = identity.namespace ?? ""
    name = identity.name
    account = secret.metadata.annotations.raw.string(Self.nameAnnotation)
    accountUID = secret.metadata.annotations.raw.string(Self.uidAnnotation)
    isDeleted = secret.metadata[\.deletionTimestamp] != nil
    data = Secret(secret)[\.data] ?? .emptyObject
    if account.isEmpty { return nil }
  }

  public var accountKey: Bytes { Self.accounts.key(namespace: namespace, name: account) }

  func holds(_ token: ByteString) -> Bool {
    Base64.decoded(data.string("token")).map { $0 == Bytes(token.utf8) } ?? false
  }
}
