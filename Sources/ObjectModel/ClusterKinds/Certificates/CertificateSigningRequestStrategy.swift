internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives

struct CertificateSigningRequestStrategy: SubresourceStrategy, SelectorStrategy {
  typealias Object = CertificateSigningRequest

  static let traits = KindTraits { $0.nameRule = .pathSegment }

  func prepareForUpdate(_ request: inout Object, from old: Object, now: ByteString) {
    request.spec = old.spec
  }

  func resetFields(for subresource: ByteString) -> [PartialKeyPath<CertificateSigningRequest>]? {
    switch subresource {
    case "": [\.spec, \.status]
    case "approval": [\.spec, \.status.certificate]
    case "status": [\.spec, \.status.conditions]
    default: nil
    }
  }

  func merge(_ subresource: ByteString, of proposed: Object, into old: Object, now: ByteString)
    -> Object?
  {
    var request = proposed
    switch subresource {
    case "status": SigningRequestRules.keepDecisions(in: &request.status.conditions, of: old)
    case "approval": request[\.status.certificate] = old[\.status.certificate]
    default: return nil
    }
    request.spec = old.spec
    request.setDefaults([\.status: .emptyObject])
    SigningRequestRules.addTimestamps(to: &request.status.conditions, from: old, now)
    return request
  }

  func validateContent(of new: Object, replacing old: Object?, subresource: ByteString?)
    -> [FieldError]
  {
    guard let old else { return SigningRequestRules.errors(in: new) }
    return RuleChecker.collect(new.raw) {
      SigningRequestRules.checkStatus(from: old, to: new, subresource, &$0)
    }
  }

  func selectableFields(in apiVersion: ByteString) -> [ByteString: SelectableField]? {
    selectable(\.spec.signerName)
  }

  static let typeRules: [TypeRule] = [
    .check(CertificateSigningRequestSpec.self) { $0.checkSigningRequest($1) }
  ]
}

extension RuleChecker {
  private static let usages = [
    "any", "cert sign", "client auth", "code signing", "content commitment", "crl sign",
    "data encipherment", "decipher only", "digital signature", "email protection", "encipher only",
    "ipsec end system", "ipsec tunnel", "ipsec user", "key agreement", "key encipherment",
    "microsoft sgc", "netscape sgc", "ocsp signing", "s/mime", "server auth", "signing",
    "timestamping",
  ]

  mutating func checkSigningRequest(_ spec: CertificateSigningRequestSpec) {
    // An update keeps the stored spec.
    guard isNew else { return }
    checkRequestedSigner(spec.signerName)
    rejectRepeats(spec.usages.values, in: \CertificateSigningRequestSpec.usages)
    checkMembers(of: spec, [\.usages: .nonEmptyList, \.usages: .eachOf(Self.usages)])
    check(
      \.expirationSeconds, of: spec, min: 600,
      "may not specify a duration less than 600 seconds (10 minutes)")
    let request = ByteString(decoding: Base64.decoded(spec.request) ?? [])
    if !request.contains("-----BEGIN CERTIFICATE REQUEST-----") {
      invalid(
        \CertificateSigningRequestSpec.request, "", ["PEM block type must be CERTIFICATE REQUEST"])
    }
  }

  private mutating func checkRequestedSigner(_ name: ByteString) {
    let field = \CertificateSigningRequestSpec.signerName
    if name == "kubernetes.io/legacy-unknown" {
      invalid(field, name, ["the legacy signerName is not allowed via this API version"])
    } else if !name.isEmpty {
      checkSignerName(name, at: field)
    }
  }
}

extension CertificateSigningRequestStrategy: TableStrategy {
  static let cells: [ByteString: CellOf<CertificateSigningRequest>] = [
    "SignerName": { request, _ in Cells.text(request.spec.signerName) },
    "Requestor": { request, _ in request.spec.username },
    "RequestedDuration": { request, _ in
      request.spec.expirationSeconds.map(Age.text) ?? Cells.none
    },
    "Condition": { request, _ in
      let has = SigningRequest(request.raw).has
      let state = has("Denied") ? "Denied" : has("Approved") ? "Approved" : "Pending"
      return state + (has("Failed") ? ",Failed" : "")
        + (request.status.certificate.isEmpty ? "" : ",Issued")
    },
  ]
}
