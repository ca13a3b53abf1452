public import APIMachinery
public import Documents
internal import FieldManager
public import Primitives
public import Requests
public import Serialization

/// Handles the `token` subresource of a ServiceAccount.
///
/// Source: https://kubernetes.io/docs/reference/kubernetes-api/authentication-resources/token-request-v1.
public struct TokenRequest: Sendable {
  private let namespace: ByteString
  private let account: ByteString
  private let options: WriteOptions
  private let rules: TokenRules
  private let stamp: RequestStamp

  private static let kind = GroupVersionKind(
    apiVersion: "authentication.k8s.io/v1", kind: "TokenRequest")
  private static let accounts = ResourceType.builtIn("serviceaccounts")
  private static let defaultSeconds: Int64 = 3_600
  private static let secondsAllowed: ClosedRange<Int64> = 600...(1 << 32)
  /// The lifetime that injected pod tokens request. It is extended to a year for clients that never reload their token.
  private static let podSeconds: Int64 = 3_607
  private static let extendedSeconds: Int64 = 365 * 86_400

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
    let request = request.with(path: ["spec", "expirationSeconds"], .integer(seconds(in: request)))
    return FieldOwnership.recorded(
      request.with("status", nil).withMetadata { _ in },
      replacing: nil, manager: options.manager, subresource: "token",
      apiVersion: Self.kind.apiVersion, time: Timestamp.text(stamp.seconds),
      schema: Schema.kubernetes.type(Self.kind))
  }

  /// Validates the request, and returns it as validating admission sees it, with the audiences that
  /// the token gets. `record` is that of the ServiceAccount.
  package func prepared(_ request: Value, for record: StoredRecord?) throws(APIError) -> Value {
    try check(request["metadata"] ?? .emptyObject)
    guard let record else { throw .notFound(Self.accounts, account) }
    let uid = try record.object(Self.accounts, in: "v1").string("metadata", "uid")
    let wanted = request.string("metadata", "uid")
    if !wanted.isEmpty, wanted != uid {
      throw .conflict(
        ResourceType(virtual: Self.kind.kind, Self.kind, isNamespaced: true), account,
        "the UID in the token request (\(wanted)) does not match the UID of the service account "
          + "(\(uid))")
    }
    try check(seconds: seconds(in: request))

    var request = request
    if request.list("spec", "audiences").isEmpty {
      request = request.with(
        path: ["spec", "audiences"], .array(rules.audiences.map(Value.string)))
    }
    return request.withMetadata { metadata in
      metadata["name"] = .string(account)
      metadata["namespace"] = .string(namespace)
      metadata["uid"] = .string(uid)
      metadata["creationTimestamp"] = .string(Timestamp.text(stamp.seconds))
    }
  }

  private func seconds(in request: Value) -> Int64 {
    request[path: "spec", "expirationSeconds"]?.integerValue ?? Self.defaultSeconds
  }

  /// Returns a `prepared` request with the issued token, and the warnings for the response.
  /// - Parameter read: returns the record at a key.
  /// - Parameter sign: turns JSON claims into a signed token.
  public func response(
    to request: Value, read: (Bytes) throws(APIError) -> StoredRecord?,
    sign: (Bytes) throws(APIError) -> ByteString
  ) throws(APIError) -> (response: Value, warnings: [ByteString]) {
    var spec = request["spec"]?.object ?? Value.Object()
    var claims = ServiceAccountClaims(
      issuer: rules.issuers[0], audiences: spec["audiences"]?.elements?.compactMap(\.string) ?? [],
      id: RequestStamp.uniqueIdentifier(
        UInt64(truncatingIfNeeded: stamp.random >> 64), UInt64(truncatingIfNeeded: stamp.random)),
      start: stamp.seconds, end: 0, namespace: namespace,
      account: .init(name: account, uid: request.string("metadata", "uid")))
    if let boundRef = spec["boundObjectRef"], boundRef != .null {
      try bind(&claims, to: boundRef, read)
    }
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
      claims.end = stamp.seconds + Self.extendedSeconds
    }
    spec["expirationSeconds"] = .integer(granted)
    if spec["boundObjectRef"] == nil { spec["boundObjectRef"] = .null }
    let status: Value.Object = [
      "token": .string(try sign(claims.json)),
      "expirationTimestamp": .string(Timestamp.text(stamp.seconds + granted)),
    ]
    return (request.with("spec", .object(spec)).with("status", .object(status)), warnings)
  }

  /// Checks that any name and namespace in the body match the path.
  private func check(_ metadata: Value) throws(APIError) {
    for (field, wanted) in [("name", account), ("namespace", namespace)] {
      let given = metadata.string(field)
      if given.isEmpty || given == wanted { continue }
      throw invalid(
        account,
        .invalid(
          "metadata.\(field)", .string(given),
          "must match the service account \(field) if specified"
        ))
    }
  }

  private func check(seconds: Int64) throws(APIError) {
    if Self.secondsAllowed.contains(seconds) { return }
    throw invalid(
      "",
      .invalid(
        "spec.expirationSeconds", .integer(seconds),
        seconds < Self.secondsAllowed.lowerBound
          ? "may not specify a duration less than 10 minutes"
          : "may not specify a duration larger than 2^32 seconds"))
  }

  private func invalid(_ name: ByteString, _ error: FieldError) -> APIError {
    .invalid(group: "authentication.k8s.io", kind: Self.kind.kind, name: name, [error])
  }

  private func bind(
    _ claims: inout ServiceAccountClaims, to boundRef: Value,
    _ read: (Bytes) throws(APIError) -> StoredRecord?
  ) throws(APIError) {
    let kind = boundRef.string("kind")
    let name = boundRef.string("name")
    let parts = boundRef.string("apiVersion").split(
      separator: "/", omittingEmptySubsequences: false)
    let group = parts.count > 1 ? ByteString(parts[0]) : ""
    let uid: ByteString
    switch (group, kind) {
    case ("", "Pod"):
      let pod = try object(.builtIn("pods"), name, read)
      guard pod.string("spec", "serviceAccountName") == account else {
        throw .badRequest(
          "cannot bind token for serviceaccount \(GoText.quoted(account)) to pod running with "
            + "different serviceaccount name.")
      }
      uid = pod.string("metadata", "uid")
      claims.pod = .init(name: name, uid: uid)
      let nodeName = pod.string("spec", "nodeName")
      if !nodeName.isEmpty {
        // The pod's node may not exist yet, or may have been deleted.
        let node = try read(ResourceType.builtIn("nodes").key(namespace: nil, name: nodeName))
        let found = node.flatMap { ObjectMetadata($0.value) }
        claims.node = .init(name: nodeName, uid: found?.uid ?? "")
      }
    case ("", "Secret"):
      uid = try object(.builtIn("secrets"), name, read).string("metadata", "uid")
      claims.secret = .init(name: name, uid: uid)
    case ("", "Node"):
      uid = try object(.builtIn("nodes"), name, read).string("metadata", "uid")
      claims.node = .init(name: name, uid: uid)
    default:
      throw .badRequest(
        "cannot bind token to object of type \(group)/\(parts.last ?? ""), Kind=\(kind)")
    }
    let wanted = boundRef.string("uid")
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
