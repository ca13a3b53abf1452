internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonAuthorization
internal import KeelsonDocuments
internal import KeelsonPrimitives

/// Requires a permission on a CSR's signer to approve or to sign the CSR.
enum CertificateSignerPlugin: AdmissionPlugin {
  case approval
  case signing

  var name: AdmissionPluginName? { self == .approval ? .certificateApproval : .certificateSigning }
  var resources: [ResourceType]? { [.certificateSigningRequests] }
  var creates: [ByteString] { [] }
  var updates: [ByteString] { [self == .approval ? "approval" : "status"] }

  func validate(
    _ object: Value, replacing old: Value, _ subresource: ByteString, _ chain: AdmissionChain
  ) throws(APIError) -> [ByteString] {
    let (object, old) = (CertificateSigningRequest(object), CertificateSigningRequest(old))
    let isUnchanged =
      object.status.text(\.certificate) == old.status.text(\.certificate)
      && object.status.conditions.values == old.status.conditions.values
    if self == .signing, isUnchanged { return [] }

    let verb = self == .approval ? "approve" : "sign"
    let signer = old.spec.text(\.signerName)
    if try chain.isAuthorized(to: verb, for: signer) { return [] }
    throw chain.forbidden(
      "user not permitted to \(verb) requests with signerName \(GoText.quoted(signer))")
  }
}

extension AdmissionChain {
  /// Whether the user has a permission on a signer, or on all signers of its domain.
  func isAuthorized(to verb: ByteString, for signer: ByteString) throws(APIError) -> Bool {
    func permission(_ name: ByteString) -> AuthorizationAttributes {
      AuthorizationAttributes(verb, "signers", apiGroup: "certificates.k8s.io", name: name)
    }
    return try isAuthorized(permission(signer), permission("\(signer.prefix { $0 != "/" })/*"))
  }
}
