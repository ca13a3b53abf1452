internal import KeelsonAPIMachinery
package import KeelsonDocuments
package import KeelsonPrimitives

// The rules that certificate requests, trust bundles and their projections share.
extension RuleChecker {
  package mutating func checkSignerName(_ name: ByteString, at field: any FieldName) {
    if name.isEmpty { return required(field) }
    let parts = name.parts(separatedBy: "/")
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

  /// Returns why a ClusterTrustBundle of a signer, or of none, cannot have a name.
  package static func errorMessages(bundleName name: ByteString, signer: ByteString) -> [ByteString]
  {
    if signer.isEmpty, name.contains(":") {
      return ["ClusterTrustBundle without signer name must not have \":\" in its name"]
    }
    let prefix = signer.isEmpty ? "" : signer.parts(separatedBy: "/").joined(separator: ":") + ":"
    guard name.hasPrefix(prefix) else {
      return ["ClusterTrustBundle for signerName \(signer) must be named with prefix \(prefix)"]
    }
    return NameRules.errorMessages(name: ByteString(name.dropFirst(prefix.count)), rule: .subdomain)
  }

  /// Returns the lifetimes that a pod may request from a signer. Kubernetes' own signers allow one day.
  package static func podCertificateSeconds(of signer: ByteString) -> ClosedRange<Int64> {
    let domain = "." + signer.prefix { $0 != "/" }
    return 3_600...(domain.hasSuffix(".kubernetes.io") ? 86_400 : 91 * 86_400)
  }

  /// Validates the annotations that a pod passes to its signer. Each key needs a domain.
  package mutating func checkSignerAnnotations(
    _ annotations: MapView<ByteString>, at field: any FieldName
  ) {
    checkAnnotations(annotations, at: field)
    for (key, _) in annotations
    where NameRules.isQualifiedName(key.lowercased()) && !key.contains("/") {
      invalid(field, key.lowercased(), ["must be a domain-prefixed key (such as \"acme.io/foo\")"])
    }
  }
}
