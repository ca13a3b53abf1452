public import KeelsonAPIMachinery
internal import KeelsonAPITypes
public import KeelsonDocuments
public import KeelsonPrimitives
public import KeelsonSerialization

/// A Secret of the type `kubernetes.io/service-account-token`. Its token may not be populated yet.
public struct StoredToken {
  public static let type = ResourceType.builtIn("secrets")
  public static let uidAnnotation = "kubernetes.io/service-account.uid"
  /// The day on which the token was last used. kube-controller-manager invalidates, and later deletes, generated tokens
  /// that seem unused.
  package static let lastUsedLabel: ByteString = "kubernetes.io/legacy-token-last-used"
  /// The day on which kube-controller-manager invalidated the token.
  static let invalidSinceLabel: ByteString = "kubernetes.io/legacy-token-invalid-since"
  private static let nameAnnotation = "kubernetes.io/service-account.name"
  private static let accounts = ResourceType.builtIn("serviceaccounts")

  public let namespace: ByteString
  public let name: ByteString
  public let account: ByteString
  /// The ServiceAccount's UID; empty until the token controller has set it.
  public let accountUID: ByteString
  public let isDeleted: Bool
  let isInvalidated: Bool
  private let uid: ByteString
  private let lastUsed: ByteString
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
    isInvalidated = !secret.metadata.labels.raw.string(Self.invalidSinceLabel).isEmpty
    uid = secret.metadata.text(\.uid)
    lastUsed = secret.metadata.labels.raw.string(Self.lastUsedLabel)
    data = Secret(secret)[\.data] ?? .emptyObject
    if account.isEmpty { return nil }
  }

  public var accountKey: Bytes { Self.accounts.key(namespace: namespace, name: account) }

  /// Returns the merge patch that records a use at this time, or nil if the Secret says so already. A later day stays,
  /// because members' clocks differ.
  package func patch(recordingUseAt seconds: Int64) -> Value? {
    let days = [seconds, seconds + 86_400].map { ByteString(Timestamp.text($0).prefix(10)) }
    if days.contains(lastUsed) { return nil }
    return Secret {
      $0.metadata.uid = uid
      $0.metadata.labels = [Self.lastUsedLabel: days[0]]
    }.raw
  }

  /// Whether Kubernetes generated the token, which it did for each service account before 1.24.
  package func isGenerated(for account: StoredRecord) -> Bool {
    ServiceAccount(StoredValue(account.value).object ?? .null).secrets.contains { $0.name == name }
  }

  package func holds(_ token: ByteString) -> Bool {
    Base64.decoded(data.string("token")).map { $0 == Bytes(token.utf8) } ?? false
  }
}
