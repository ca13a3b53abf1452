internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonKinds
internal import KeelsonPrimitives
internal import KeelsonRequests

/// Requires the permission `sign` on a signer to decide its PodCertificateRequests, and a current certificate.
struct PodCertificateSigningPlugin: AdmissionPlugin {
  var name: AdmissionPluginName? { nil }
  var resources: [ResourceType]? { [.podCertificateRequests] }
  var creates: [ByteString] { [] }
  var updates: [ByteString] { ["status"] }

  private static let clockSkewSeconds: Int64 = 300

  func validate(
    _ object: Value, replacing old: Value, _ subresource: ByteString, _ chain: AdmissionChain
  ) throws(APIError) -> [ByteString] {
    let (status, old, target) = (
      PodCertificateRequest(object).status, PodCertificateRequest(old), chain.target
    )
    if status == old.status { return [] }

    if let start = status.notBefore.flatMap(Timestamp.seconds),
      abs(start - target.stamp.seconds) >= Self.clockSkewSeconds
    {
      let rule = "must be set to within 5 minutes of the API server's current time"
      throw target.invalid([
        .invalid("\(\PodCertificateRequest.status.notBefore)", status[\.notBefore], rule)
      ])
    }
    if try chain.isAuthorized(to: "sign", for: old.spec.signerName) { return [] }
    let (user, signer) = (
      GoText.quoted(target.options.requester.name), GoText.quoted(old.spec.signerName)
    )
    throw target.invalid([
      .forbidden(
        \PodCertificateRequest.spec.signerName,
        "User \(user) is not permitted to \"sign\" for signer \(signer)")
    ])
  }
}
