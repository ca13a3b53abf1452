internal import APIMachinery
internal import Documents
internal import Primitives

struct CertificateSigningRequestStrategy: UntypedStrategy {
  var kinds: [ByteString] { ["certificates.k8s.io/CertificateSigningRequest"] }
  var nameRule: NameRules.Rule { .pathSegment }
  var cells: [ByteString: Cell] { Cells.certificateSigningRequestCells }

  func prepareForUpdate(_ object: inout Value.Object, from old: Value, now: Value) {
    object["spec"] = old["spec"]
  }

  func resetFields(for subresource: ByteString) -> [[ByteString]]? {
    switch subresource {
    case "": [["spec"], ["status"]]
    case "approval": [["spec"], ["status", "certificate"]]
    case "status": [["spec"], ["status", "conditions"]]
    default: nil
    }
  }

  func merge(_ subresource: ByteString, of proposed: Value, into old: Value, now: Value) -> Value? {
    switch subresource {
    case "status": SigningRequestRules.changed(proposed, from: old, now)
    case "approval":
      SigningRequestRules.withTimestamps(
        proposed.resetting(resetFields(for: subresource) ?? [], to: old), from: old, now)
    default: nil
    }
  }

  func validateContent(of new: Value, replacing old: Value?, subresource: ByteString?)
    -> [FieldError]
  {
    guard let old else { return SigningRequestRules.errors(in: new) }
    return SigningRequestRules.errors(from: old, to: new, subresource: subresource)
  }

  func selectableFields(in apiVersion: ByteString) -> [ByteString: SelectableField]? {
    selectable("spec.signerName")
  }

  var typeChecks: TypeChecks {
    ["certificates.v1.CertificateSigningRequestSpec": { $0.checkSigningRequest($1) }]
  }
}

extension RuleChecker {
  private static let usages = [
    "any", "cert sign", "client auth", "code signing", "content commitment", "crl sign",
    "data encipherment", "decipher only", "digital signature", "email protection", "encipher only",
    "ipsec end system", "ipsec tunnel", "ipsec user", "key agreement", "key encipherment",
    "microsoft sgc", "netscape sgc", "ocsp signing", "s/mime", "server auth", "signing",
    "timestamping",
  ]

  mutating func checkSigningRequest(_ spec: Value) {
    // An update keeps the stored spec.
    guard isNew else { return }
    checkRequestedSigner(spec.string("signerName"))
    rejectRepeats(spec.list("usages"), in: "usages")
    if spec["usages"] == nil { required("usages") }
    check(spec["usages"], .eachOf(Self.usages), at: "usages")
    if let seconds = spec["expirationSeconds"]?.integerValue, seconds < 600 {
      invalid(
        "expirationSeconds", .integer(seconds),
        "may not specify a duration less than 600 seconds (10 minutes)")
    }
    let request = ByteString(
      decoding: Base64.decoded(spec["request"]?.string ?? "") ?? [])
    if !request.contains("-----BEGIN CERTIFICATE REQUEST-----") {
      invalid("request", "", ["PEM block type must be CERTIFICATE REQUEST"])
    }
  }

  private mutating func checkRequestedSigner(_ name: ByteString) {
    let (field, parts) = ("signerName", name.parts(separatedBy: "/"))
    if name.isEmpty { return }
    if name == "kubernetes.io/legacy-unknown" {
      return invalid(field, name, ["the legacy signerName is not allowed via this API version"])
    }
    guard parts.count == 2 else {
      return invalid(
        field, name,
        ["must be a fully qualified domain and path of the form 'example.com/signer-name'"])
    }
    for (text, bytesMax) in [(parts[0], 253), (name, 571)] where text.utf8.count > bytesMax {
      tooLong(field, bytesMax: bytesMax)
    }
    for (part, rule) in zip(parts, [NameRules.Rule.label, .subdomain]) {
      let messages = part.parts(separatedBy: ".").lazy.map { label in
        NameRules.errorMessages(name: label, rule: rule).map {
          "validating label \(GoText.quoted(label)): \($0)"
        }
      }
      invalid(field, part, messages.first { !$0.isEmpty } ?? [])
    }
    if !parts[0].contains(".") {
      invalid(field, parts[0], ["should be a domain with at least two segments separated by dots"])
    }
  }
}

extension Cells {
  fileprivate static let certificateSigningRequestCells: [ByteString: Cell] = [
    "SignerName": { object, _ in object.string("spec", "signerName", or: none) },
    "Requestor": { object, _ in object.string("spec", "username") },
    "RequestedDuration": { object, _ in
      object[path: "spec", "expirationSeconds"]?.integerValue.map(Age.text) ?? none
    },
    "Condition": { object, _ in
      func has(_ type: ByteString) -> Bool {
        object.list("status", "conditions").contains { $0.string("type") == type }
      }
      let state = has("Denied") ? "Denied" : has("Approved") ? "Approved" : "Pending"
      return state + (has("Failed") ? ",Failed" : "")
        + (object.string("status", "certificate").isEmpty ? "" : ",Issued")
    },
  ]
}
