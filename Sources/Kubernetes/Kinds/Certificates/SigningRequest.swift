public import APIMachinery
public import Certificates
public import Documents
public import Primitives

/// A typed view of a `CertificateSigningRequest`.
///
/// Source: https://kubernetes.io/docs/reference/access-authn-authz/certificate-signing-requests.
public struct SigningRequest {
  public let object: Value

  public static let type = ResourceType.builtIn("certificatesigningrequests")

  public init(_ object: Value) { self.object = object }

  /// The requested signer; nil if it is not built in.
  public var signer: BuiltInSigner? { BuiltInSigner(rawValue: object.string("spec", "signerName")) }

  /// The issued certificate in PEM; empty if none has been issued.
  public var certificate: Bytes {
    Base64.decoded(ByteString(object.string("status", "certificate"))) ?? []
  }

  public var conditions: [Value] { object.list("status", "conditions") }

  public func has(_ condition: ByteString) -> Bool {
    conditions.contains { $0.string("type") == condition }
  }

  /// Whether the request is approved, and neither denied, failed nor issued.
  public var needsSigning: Bool {
    has("Approved") && !has("Denied") && !has("Failed") && certificate.isEmpty
  }

  /// Parses `spec.request`.
  public func request() throws(CertificateError) -> CertificateRequest {
    try CertificateRequest(pem: Base64.decoded(ByteString(object.string("spec", "request"))) ?? [])
  }

  /// Returns whether a request names the group `system:masters`, whose access cannot be revoked.
  public static func isForAdministrator(_ request: CertificateRequest) -> Bool {
    request.organizations.map(ByteString.init).contains(UserInfo.administrators)
  }

  public static let administratorMessage =
    "use of \(BuiltInSigner.user.rawValue) signer with \(UserInfo.administrators) group is not allowed"
}
