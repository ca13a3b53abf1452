internal import KeelsonAuthentication
internal import KeelsonAuthorization
internal import KeelsonCertificates
internal import KeelsonCommandRuntime
internal import KeelsonDocuments
internal import KeelsonHTTPTransport
internal import KeelsonIdentity
internal import KeelsonKubernetesConnection
internal import KeelsonPrimitives
internal import KeelsonURLs

/// A client with a kubeconfig that the server has accepted as that of a user.
struct UserSession {
  let client: APIClient
  /// The groups in which the server sees the user.
  let groups: [String]

  private static let timeoutSeconds = 10.0

  /// - Throws: unless the server knows the client by the requested name and groups.
  init(_ kubeconfig: ByteString, of request: UserRequest, in enrollment: any UserEnrollment)
    async throws
  {
    let access = try KubernetesAccess(kubeconfig: Bytes(kubeconfig.utf8), at: "the kubeconfig")
    try await self.init(access, of: request, in: enrollment)
  }

  init(_ access: KubernetesAccess, of request: UserRequest, in enrollment: any UserEnrollment)
    async throws
  {
    guard access.server.isSecure else {
      throw Failure.badArguments("a certificate needs a server that begins with https://")
    }

    var access = access
    // The kubeconfig lacks the login for the proxy.
    access.proxy = enrollment.proxy ?? access.proxy
    // The server of a webhook's kubeconfig is the URL of one resource.
    if access.server.path.hasPrefix("/apis/") { access.server.path = "" }
    client = APIClient(access, timeoutSeconds: Self.timeoutSeconds)

    let review = try await client.object(
      "POST", "/apis/authentication.k8s.io/v1/selfsubjectreviews",
      .object(["apiVersion": "authentication.k8s.io/v1", "kind": "SelfSubjectReview"]))
    let name = review.string("status", "userInfo", "username")
    guard name == ByteString(request.name) else {
      throw Failure(.error, "the server takes its user for \"\(name)\"")
    }

    groups = review.list("status", "userInfo", "groups").compactMap(\.string).map(String.init)
    if let missing = request.groups.first(where: { [groups] in !$0.isEmpty && !groups.contains($0) }
    ) {
      throw Failure(.error, "its user is not in the group \"\(missing)\"")
    }
  }

  /// When the certificate expires, in Unix time.
  var expiry: Int64? {
    let chain = client.access.credentials.identity?.chain ?? []
    return IssuedCertificate(pem: chain, origin: "").flatMap { CertificateLifetime($0.der) }?.end
  }

  /// Returns whether the server allows the user one of the requests that a rule names.
  func isAllowed(_ rule: PolicyRule, in namespace: String) async throws -> Bool {
    let parts = (rule.resources.first ?? "").split(separator: "/", maxSplits: 1)
    let attributes = Value.object([
      "namespace": .string(ByteString(namespace)), "verb": .string(rule.verbs.first ?? ""),
      "group": .string(rule.apiGroups.first ?? ""),
      "resource": .string(ByteString(parts.first ?? "")),
      "subresource": .string(ByteString(parts.dropFirst().first ?? "")),
      "name": .string(rule.resourceNames.first ?? ""),
    ])
    let review = try await client.object(
      "POST", "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews",
      .object([
        "apiVersion": "authorization.k8s.io/v1", "kind": "SelfSubjectAccessReview",
        "spec": .object(["resourceAttributes": attributes]),
      ]))
    return review["status"]?["allowed"]?.boolValue == true
  }
}
