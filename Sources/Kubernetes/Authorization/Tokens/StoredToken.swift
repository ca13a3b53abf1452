public import APIMachinery
public import Documents
public import Primitives
public import Serialization

/// A Secret that holds the token of a service account, or is to hold it.
public struct StoredToken {
  public static let type = ResourceType.builtIn("secrets")
  public static let uidAnnotation = "kubernetes.io/service-account.uid"
  private static let nameAnnotation = "kubernetes.io/service-account.name"
  private static let accounts = ResourceType.builtIn("serviceaccounts")

  public let namespace: String
  public let name: String
  public let account: String
  /// Which of the accounts of that name; empty if nobody has looked yet.
  public let accountUID: String
  public let isDeleted: Bool
  /// In base64.
  public let data: Value

  /// The type of these Secrets.
  private static let secretType = "kubernetes.io/service-account-token"
  private static let form = StoredForm(type)
  private static let typeField = MessageLookup(["type"], of: type)

  /// Whether a Secret may be one: most are not, which is seen without reading them.
  public static func mayBe(_ record: StoredRecord) -> Bool {
    guard let typeField, let secret = form.flatMap({ StoredMessage(record.value, $0) }) else {
      return true
    }
    return typeField.text(in: secret) == secretType
  }

  /// Nil if it is another Secret.
  public init?(_ record: StoredRecord) {
    guard let secret = StoredValue(record.value).object,
      secret.text("type") == Self.secretType,
      let identity = Self.type.identity(ofKey: record.key)
    else { return nil }
    namespace = identity.namespace ?? ""
    name = identity.name
    account = secret.text("metadata", "annotations", Self.nameAnnotation)
    accountUID = secret.text("metadata", "annotations", Self.uidAnnotation)
    isDeleted = secret[path: "metadata", "deletionTimestamp"] != nil
    data = secret["data"] ?? .emptyObject
    if account.isEmpty { return nil }
  }

  /// Where the account lies.
  public var accountKey: Bytes { Self.accounts.key(namespace: namespace, name: account) }

  /// Whether it holds a token.
  func holds(_ token: String) -> Bool {
    Base64.decoded(data.text("token")).map { $0 == Bytes(token.utf8) } ?? false
  }
}
