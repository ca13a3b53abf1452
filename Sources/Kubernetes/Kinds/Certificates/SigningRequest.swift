public import APIMachinery
public import Certificates
public import Documents
public import Primitives

/// A `CertificateSigningRequest`: who wants which certificate, and what became of that.
///
/// Source: https://kubernetes.io/docs/reference/access-authn-authz/certificate-signing-requests.
public struct SigningRequest {
  public let object: Value

  public static let type = ResourceType.builtIn("certificatesigningrequests")

  public init(_ object: Value) { self.object = object }

  /// Who is to sign; nil: nobody here.
  public var signer: BuiltInSigner? { BuiltInSigner(rawValue: object.text("spec", "signerName")) }

  /// The certificate, in PEM; empty if there is none.
  public var certificate: Bytes { Base64.decoded(object.text("status", "certificate")) ?? [] }

  /// What was decided, and what came of it.
  public var conditions: [Value] { object.list("status", "conditions") }

  /// Whether there is a condition of a type.
  public func has(_ condition: String) -> Bool {
    conditions.contains { $0.text("type") == condition }
  }

  /// Whether somebody has approved it, and nothing has come of that.
  public var needsSigning: Bool {
    has("Approved") && !has("Denied") && !has("Failed") && certificate.isEmpty
  }

  /// What was sent.
  public func request() throws(CertificateError) -> CertificateRequest {
    try CertificateRequest(pem: Base64.decoded(object.text("spec", "request")) ?? [])
  }

  /// Whether a request would make somebody an administrator, which nobody can take back.
  public static func isForAdministrator(_ request: CertificateRequest) -> Bool {
    containsExact(request.organizations, UserInfo.administrators)
  }

  public static let administratorMessage =
    "use of \(BuiltInSigner.user.rawValue) signer with \(UserInfo.administrators) group is not allowed"
}
