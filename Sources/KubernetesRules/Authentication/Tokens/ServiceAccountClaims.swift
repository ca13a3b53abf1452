public import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
public import KeelsonPrimitives
public import KeelsonSerialization

/// The JWT claims (RFC 7519) of a service account token, in kube-apiserver's format.
///
/// Source: "Schema for service account private claims" in
/// https://kubernetes.io/docs/reference/access-authn-authz/service-accounts-admin.
public struct ServiceAccountClaims: Hashable, Sendable {
  public struct Reference: Hashable, Sendable {
    public var name: ByteString
    public var uid: ByteString

    public init(name: ByteString, uid: ByteString) {
      self.name = name
      self.uid = uid
    }
  }

  public var issuer: ByteString
  public var audiences: [ByteString]
  /// The `jti` claim.
  var id = ""
  /// The `iat` and `nbf` claims, in seconds since 1970.
  var start: Int64
  /// The `exp` claim, in seconds since 1970.
  var end: Int64
  /// The `warnafter` claim: when the client should have refreshed a token with an extended lifetime.
  public var renewal: Int64?
  var namespace: ByteString
  var account: Reference
  /// The objects that the token is bound to.
  var pod: Reference?
  var secret: Reference?
  /// The node that the token is bound to. If `pod` is set, it only names the pod's node and is not a binding.
  var node: Reference?
  /// Empty in the tokens of kubelets, of Secrets, of kube-apiserver and of earlier releases.
  var makers = TokenMakers()
  /// Whether this is a legacy token, which is valid as long as its Secret holds it.
  public private(set) var isStored = false

  /// The tolerated clock skew, and how long a token stays valid after its object's `deletionTimestamp`.
  private static let leewaySeconds: Int64 = 60
  private static let own = "kubernetes.io"
  /// The issuer of legacy Secret-based tokens, which have no audience and never expire.
  static let legacyIssuer = "kubernetes/serviceaccount"
  private static let stored = "kubernetes.io/serviceaccount"

}

extension ServiceAccountClaims {

  /// Creates the claims of a legacy Secret-based token.
  public init(storedIn secret: ByteString, namespace: ByteString, account: Reference) {
    self.init(
      issuer: Self.legacyIssuer, audiences: [], id: "", start: 0, end: .max, namespace: namespace,
      account: account)
    // No UID is needed, because validation compares the token with the one in the Secret.
    self.secret = Reference(name: secret, uid: "")
    isStored = true
  }

  private init?(stored claims: Value) {
    func text(_ name: ByteString) -> ByteString { claims.string("\(Self.stored)/\(name)") }
    let account = Reference(name: text("service-account.name"), uid: text("service-account.uid"))
    self.init(storedIn: text("secret.name"), namespace: text("namespace"), account: account)
    let all = [namespace, account.name, account.uid, secret?.name ?? ""]
    guard !all.contains(""),
      claims.string("sub") == UserInfo.name(ofAccount: account.name, in: namespace)
    else {
      return nil
    }
  }

  /// Parses JSON claims. Returns nil if they are incomplete or not those of a service account token.
  public init?(_ json: Bytes) {
    guard let claims = try? Value(json: json) else { return nil }
    if claims["iss"]?.string == Self.legacyIssuer {
      self.init(stored: claims)
    } else {
      self.init(issued: claims)
    }
  }

  private init?(issued claims: Value) {
    guard let own = claims[Self.own], let account = Reference(own["serviceaccount"]),
      let end = claims["exp"]?.numericDate,
      case let namespace = own.string("namespace"), !namespace.isEmpty,
      claims.string("sub") == UserInfo.name(ofAccount: account.name, in: namespace)
    else { return nil }
    issuer = claims.string("iss")
    audiences = claims["aud"]?.string.map { [$0] } ?? claims.list("aud").compactMap(\.string)
    id = claims.string("jti")
    self.end = end
    start = max(claims["nbf"]?.numericDate ?? 0, claims["iat"]?.numericDate ?? 0)
    renewal = own["warnafter"]?.numericDate
    self.namespace = namespace
    self.account = account
    (pod, secret, node) = (Reference(own["pod"]), Reference(own["secret"]), Reference(own["node"]))
    // A malformed binding must invalidate the token, not be ignored.
    for (name, reference) in [("pod", pod), ("secret", secret), ("node", node)]
    where own[name] != nil && reference == nil { return nil }
    guard let makers = TokenMakers(claims[TokenMakers.claim] ?? .emptyObject) else { return nil }
    self.makers = makers
  }

  public var json: Bytes {
    if isStored {
      return Value.object([
        "iss": .string(issuer), "\(Self.stored)/namespace": .string(namespace),
        "\(Self.stored)/secret.name": .string(secret?.name ?? ""),
        "\(Self.stored)/service-account.name": .string(account.name),
        "\(Self.stored)/service-account.uid": .string(account.uid),
        "sub": .string(UserInfo.name(ofAccount: account.name, in: namespace)),
      ]).json
    }
    var own: Value.Object = [
      "namespace": .string(namespace), "serviceaccount": account.value,
    ]
    own["pod"] = pod?.value
    own["secret"] = secret?.value
    own["node"] = node?.value
    own["warnafter"] = renewal.map(Value.integer)
    return Value.object([
      "aud": .array(audiences.map(Value.string)), "exp": .integer(end), "iat": .integer(start),
      "iss": .string(issuer), "jti": .string(id), Self.own: .object(own), "nbf": .integer(start),
      "sub": .string(UserInfo.name(ofAccount: account.name, in: namespace)),
    ]).with(TokenMakers.claim, makers.isEmpty ? nil : makers.value).json
  }

  public var requester: UserInfo {
    var requester = UserInfo(
      UserInfo.name(ofAccount: account.name, in: namespace), uid: account.uid,
      groups: UserInfo.groups(ofAccountIn: namespace))
    func add(_ name: ByteString, _ value: ByteString) {
      if !value.isEmpty {
        requester.extra.append(("authentication.kubernetes.io/" + name, [value]))
      }
    }
    add("credential-id", id.isEmpty ? "" : "JTI=\(id)")
    add("node-name", node?.name ?? "")
    add("node-uid", node?.uid ?? "")
    add("pod-name", pod?.name ?? "")
    add("pod-uid", pod?.uid ?? "")
    return requester
  }

  // MARK: Validation

  /// Returns an error message if the token is expired or not yet valid.
  public func errorMessage(at seconds: Int64) -> ByteString? {
    if seconds - Self.leewaySeconds > end { return "service account token has expired" }
    if seconds + Self.leewaySeconds < start { return "service account token is not valid yet" }
    return nil
  }

  /// Returns an error message if the revocation of a user has ended the token.
  package func errorMessage(after revocations: StoredRevocations) -> ByteString? {
    if revocations.isEmpty { return nil }
    if let maker = makers.revoked(by: revocations) {
      return "service account token was made by \(maker), who is revoked"
    }

    // A token of a Secret or a pod ends with that object.
    let hasUnknownMaker = makers.isEmpty && !isStored && pod == nil
    guard hasUnknownMaker, revocations.endsUnattributedTokens(in: namespace, issuedAt: start) else {
      return nil
    }
    return "service account token names no maker, and a user who could have made it is revoked"
  }

  /// The storage keys of the objects that the token is bound to, with the service account first.
  public var requiredKeys: [Bytes] {
    boundObjects.map { $0.type.key(namespace: namespace, name: $0.reference.name) }
  }

  private var boundObjects: [(type: ResourceType, reference: Reference)] {
    let all: [(ResourceType, Reference?)] = [
      (.serviceAccounts, account), (.secrets, secret), pod == nil ? (.nodes, node) : (.pods, pod),
    ]
    return all.compactMap { type, reference in reference.map { (type, $0) } }
  }

  /// Returns an error message if a bound object is missing, replaced or deleted.
  /// - Parameter records: the records at `requiredKeys`, in that order.
  /// - Parameter end: lowered to the last second of validity if a bound object is terminating.
  public func errorMessage(
    of token: ByteString = "", about records: [StoredRecord?], at seconds: Int64, end: inout Int64
  ) -> ByteString? {
    for (boundRef, record) in zip(boundObjects, records) {
      let isAccount = boundRef.type.isA(.serviceAccounts)
      let invalidated = "service account token has been invalidated"
      guard let record, let metadata = ObjectMetadata(record.value) else {
        return isAccount
          ? "serviceaccounts \(GoText.quoted(boundRef.reference.name)) not found" : invalidated
      }
      if isStored, !isAccount {
        let secret = StoredToken(record)
        if secret == nil || secret?.isDeleted == true { return invalidated }
        if secret?.holds(token) == false {
          return "service account token does not match its secret"
        }
        if secret?.isInvalidated == true {
          return
            "the token in secret \(namespace)/\(boundRef.reference.name) has been marked invalid because it was not "
            + "used for long; to use it again, remove the label \(StoredToken.invalidSinceLabel)"
        }
        continue
      }
      let title = isAccount ? "service account" : boundRef.type.singular
      guard metadata.uid == boundRef.reference.uid else {
        return "\(title) UID (\(metadata.uid)) does not match "
          + (isAccount ? "claim" : "service account \(title) ref claim")
          + " (\(boundRef.reference.uid))"
      }
      guard metadata.isDeleted else { continue }
      // Tokens of a terminating object stay valid for a grace period, so that it can finish its work.
      let deletion = StoredValue(record.value).object?.metadata.deletionTimestamp ?? ""
      let last = (Timestamp.seconds(deletion) ?? 0) + Self.leewaySeconds
      if last < seconds {
        return isAccount
          ? "service account \(namespace)/\(account.name) has been deleted" : invalidated
      }
      end = min(end, last)
    }
    return nil
  }
}

extension ServiceAccountClaims.Reference {
  fileprivate init?(_ written: Value?) {
    guard let name = written?["name"]?.string, !name.isEmpty else { return nil }
    self.init(name: name, uid: written?["uid"]?.string ?? "")
  }

  fileprivate var value: Value {
    var value: Value.Object = ["name": .string(name)]
    if !uid.isEmpty { value["uid"] = .string(uid) }
    return .object(value)
  }
}

extension Value {
  /// A NumericDate (RFC 7519, section 2) in seconds since 1970; nil if the value is not one.
  var numericDate: Int64? {
    switch self {
    case .integer(let seconds): seconds
    case .number(let seconds) where seconds.magnitude < 0x1p53: Int64(seconds)
    default: nil
    }
  }
}
