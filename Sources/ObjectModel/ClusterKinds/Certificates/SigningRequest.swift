public import KeelsonAPIMachinery
internal import KeelsonAPITypes
public import KeelsonCertificates
public import KeelsonDocuments
public import KeelsonPrimitives

/// The signer, the state and the decoded contents of a `CertificateSigningRequest`.
///
/// Source: https://kubernetes.io/docs/reference/access-authn-authz/certificate-signing-requests.
public struct SigningRequest {
  public let object: Value
  private var view: CertificateSigningRequest { CertificateSigningRequest(object) }

  public static let type = ResourceType.builtIn("certificatesigningrequests")

  public init(_ object: Value) { self.object = object }

  /// The requested signer; nil if it is not built in.
  public var signer: BuiltInSigner? { BuiltInSigner(rawValue: view.spec.signerName) }

  /// The issued certificate in PEM; empty if none has been issued.
  public var certificate: Bytes {
    Base64.decoded(view.status.certificate) ?? []
  }

  public var conditions: [Value] { view.status.conditions.values }

  public func has(_ condition: ByteString) -> Bool {
    view.status.conditions.contains { $0.type == condition }
  }

  /// Whether the request is approved, and neither denied, failed nor issued.
  public var needsSigning: Bool {
    has("Approved") && !has("Denied") && !has("Failed") && certificate.isEmpty
  }

  /// Parses `spec.request`.
  public func request() throws(CertificateError) -> CertificateRequest {
    try CertificateRequest(pem: Base64.decoded(view.spec.request) ?? [])
  }

  /// Returns whether a request names the group `system:masters`, whose access cannot be revoked.
  public static func isForAdministrator(_ request: CertificateRequest) -> Bool {
    request.organizations.map(ByteString.init).contains(UserInfo.administrators)
  }

  public static let administratorMessage =
    "use of \(BuiltInSigner.user.rawValue) signer with \(UserInfo.administrators) group is not allowed"
}
