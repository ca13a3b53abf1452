public import KeelsonAPIMachinery
internal import KeelsonAPITypes
public import KeelsonDocuments
internal import KeelsonFieldManager
internal import KeelsonKinds
public import KeelsonPrimitives
public import KeelsonRequests
package import KeelsonSerialization

/// Handles the `token` subresource of a ServiceAccount.
///
/// Source: https://kubernetes.io/docs/reference/kubernetes-api/authentication-resources/token-request-v1.
public struct TokenRequest: Sendable {
  private let namespace: ByteString
  private let account: ByteString
  private let options: WriteOptions
  private let rules: TokenRules
  private let stamp: RequestStamp

  private typealias Object = AuthenticationV1TokenRequest

  private static let kind = GroupVersionKind(
    apiVersion: "authentication.k8s.io/v1", kind: "TokenRequest")
  private static let defaultSeconds: Int64 = 3_600
  /// The lifetime that injected pod tokens request. It is extended to a year for clients that never reload their token.
  private static let podSeconds: Int64 = 3_607

  public init(
    _ account: ByteString, in namespace: ByteString, options: WriteOptions, rules: TokenRules,
    at stamp: RequestStamp
  ) {
    self.account = account
    self.namespace = namespace
    self.options = options
    self.rules = rules
    self.stamp = stamp
  }

  /// Returns the request as mutating admission sees it, with the audiences that the client sent.
  package func defaulted(_ request: Value) -> Value {
    var object = Object(request)
    object.spec.expirationSeconds = seconds(in: request)
    // Their feature gate is off, so the token attests nothing.
    object.spec.attestations = [:]
    object[\.status] = nil
    return FieldOwnership.recorded(
      object.raw.withMetadata { _ in },
      replacing: nil, manager: options.manager, subresource: "token",
      apiVersion: Self.kind.apiVersion, time: Timestamp.text(stamp.seconds),
      schema: Schema.kubernetes.type(Self.kind))
  }

  /// Validates the request, and returns it as validating admission sees it, with the audiences that
  /// the token gets. `record` is that of the ServiceAccount.
  package func prepared(_ request: Value, for record: StoredRecord?) throws(APIError) -> Value {
    try check(request.metadata)
    guard let record else { throw .notFound(.serviceAccounts, account) }
    let uid = try record.object(.serviceAccounts, in: "v1").metadata.text(\.uid)
    let wanted = request.metadata.text(\.uid)
    if !wanted.isEmpty, wanted != uid {
      throw .conflict(
        ResourceType(virtual: Self.kind.kind, Self.kind, isNamespaced: true), account,
        "the UID in the token request (\(wanted)) does not match the UID of the service account "
          + "(\(uid))")
    }
    try check(seconds: seconds(in: request))

    var request = Object(request)
    if request.spec.audiences.isEmpty { request.spec[\.audiences] = ListView(rules.audiences).raw }
    return request.raw.changingMetadata {
      ($0.name, $0.namespace, $0[\.uid]) = (account, namespace, .string(uid))
      $0.creationTimestamp = Timestamp.text(stamp.seconds)
    }
  }

  private func seconds(in request: Value) -> Int64 {
    Object(request).spec[\.expirationSeconds]?.integerValue ?? Self.defaultSeconds
  }

  /// A granted request whose token is not signed yet.
  public struct Grant: Sendable {
    /// The claims to sign, as JSON.
    public let claims: Bytes
    public let warnings: [ByteString]
    fileprivate let object: Value

    public func response(with token: ByteString) -> Value {
      Object(object).changed { $0.status.token = token }.raw
    }
  }

  /// Decides the claims of the token for a `prepared` request.
  /// - Parameter read: returns the record at a key.
  package func grant(
    _ request: Value, by makers: TokenMakers, read: (Bytes) throws(APIError) -> StoredRecord?
  ) throws(APIError) -> Grant {
    var spec = Object(request).spec
    var claims = ServiceAccountClaims(
      issuer: rules.issuers[0], audiences: spec.audiences.strings,
      id: stamp.uniqueIdentifier, start: stamp.seconds, end: 0, namespace: namespace,
      account: .init(name: account, uid: request.metadata.text(\.uid)))
    claims.makers = makers
    if let boundRef = spec.boundObjectRef { try bind(&claims, to: boundRef, read) }
    var warnings: [ByteString] = []
    var granted = seconds(in: request)
    if let most = rules.secondsMax, granted > most {
      warnings.append("requested expiration of \(granted) seconds shortened to \(most) seconds")
      granted = most
    }
    claims.end = stamp.seconds + granted
    if rules.extendsTokenExpiration, claims.pod != nil, granted == Self.podSeconds,
      claims.audiences.allSatisfy(rules.audiences.contains)
    {
      claims.renewal = claims.end
      // The extended lifetime is not limited by `secondsMax`.
      claims.end = stamp.seconds + rules.extendedSeconds
    }
    spec.expirationSeconds = granted
    if spec[\.boundObjectRef] == nil { spec[\.boundObjectRef] = .null }
    var status = TokenRequestStatus()
    status.expirationTimestamp = Timestamp.text(stamp.seconds + granted)
    let object = Object(request).changed { ($0.spec, $0.status) = (spec, status) }.raw
    return Grant(claims: claims.json, warnings: warnings, object: object)
  }

  /// Checks that any name and namespace in the body match the path.
  private func check(_ metadata: ObjectMeta) throws(APIError) {
    for (field, wanted) in [(\ObjectMeta.name, account), (\.namespace, namespace)] {
      let given = metadata.text(field)
      if given.isEmpty || given == wanted { continue }
      let rule = "must match the service account \(field) if specified"
      throw invalid(account, .invalid("\(\Object.metadata).\(field)", .string(given), rule))
    }
  }

  private func check(seconds: Int64) throws(APIError) {
    var checker = RuleChecker(root: .null)
    checker.checkTokenLifetime(seconds, at: \Object.spec.expirationSeconds)
    if let error = checker.errors.first { throw invalid("", error) }
  }

  private func invalid(_ name: ByteString, _ error: FieldError) -> APIError {
    .invalid(group: "authentication.k8s.io", kind: Self.kind.kind, name: name, [error])
  }

  private func bind(
    _ claims: inout ServiceAccountClaims, to boundRef: BoundObjectReference,
    _ read: (Bytes) throws(APIError) -> StoredRecord?
  ) throws(APIError) {
    let kind = boundRef.text(\.kind)
    let name = boundRef.text(\.name)
    let parts = boundRef.text(\.apiVersion).parts(separatedBy: "/")
    let group = parts.count > 1 ? parts[0] : ""
    let uid: ByteString
    switch (group, kind) {
    case ("", "Pod"):
      let pod = try object(.builtIn("pods"), name, read)
      guard Pod(pod).spec.text(\.serviceAccountName) == account else {
        throw .badRequest(
          "cannot bind token for serviceaccount \(GoText.quoted(account)) to pod running with "
            + "different serviceaccount name.")
      }
      uid = pod.metadata.text(\.uid)
      claims.pod = .init(name: name, uid: uid)
      let nodeName = Pod(pod).spec.text(\.nodeName)
      if !nodeName.isEmpty {
        // The pod's node may not exist yet, or may have been deleted.
        let node = try read(ResourceType.builtIn("nodes").key(namespace: nil, name: nodeName))
        let found = node.flatMap { ObjectMetadata($0.value) }
        claims.node = .init(name: nodeName, uid: found?.uid ?? "")
      }
    case ("", "Secret"):
      uid = try object(.builtIn("secrets"), name, read).metadata.text(\.uid)
      claims.secret = .init(name: name, uid: uid)
    case ("", "Node"):
      uid = try object(.builtIn("nodes"), name, read).metadata.text(\.uid)
      claims.node = .init(name: name, uid: uid)
    default:
      throw .badRequest(
        "cannot bind token to object of type \(group)/\(parts.last ?? ""), Kind=\(kind)")
    }
    let wanted = boundRef.text(\.uid)
    if wanted.isEmpty || wanted == uid { return }
    var details = APIError.Details()
    (details.name, details.kind) = (name, kind)
    throw APIError(
      409, "Conflict",
      "Operation cannot be fulfilled on \(kind) \(GoText.quoted(name)): the UID in the bound object "
        + "reference (\(wanted)) does not match the UID in record. The object might have been deleted "
        + "and then recreated", details)
  }

  private func object(
    _ type: ResourceType, _ name: ByteString, _ read: (Bytes) throws(APIError) -> StoredRecord?
  ) throws(APIError) -> Value {
    guard let record = try read(type.key(namespace: namespace, name: name)) else {
      throw .notFound(type, name)
    }
    return try record.object(type, in: "v1")
  }
}
