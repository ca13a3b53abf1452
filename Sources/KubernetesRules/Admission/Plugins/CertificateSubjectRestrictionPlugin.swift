internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonKinds
internal import KeelsonPrimitives
internal import KeelsonRequests

/// Records the authenticated user in a CertificateSigningRequest, and rejects client certificates for `system:masters`.
struct CertificateSubjectRestrictionPlugin: AdmissionPlugin {
  var name: AdmissionPluginName? { .certificateSubjectRestriction }
  var resources: [ResourceType]? { [.certificateSigningRequests] }

  func mutate(_ object: inout Value, _ chain: AdmissionChain) throws(APIError) {
    let user = CertificateSigningRequestSpec(chain.target.options.requester.value)
    var request = CertificateSigningRequest(object)
    request.spec = request.spec.taking(\.username, \.uid, \.groups, \.extra, from: user)
    object = request.raw
  }

  func validate(_ object: Value, _ chain: AdmissionChain) throws(APIError) -> [ByteString] {
    let wanted = SigningRequest(object)
    guard wanted.signer == .user, let request = try? wanted.request(),
      SigningRequest.isForAdministrator(request)
    else { return [] }
    throw chain.forbidden(SigningRequest.administratorMessage)
  }
}
