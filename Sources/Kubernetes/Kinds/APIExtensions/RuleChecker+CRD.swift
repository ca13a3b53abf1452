internal import APIMachinery
internal import CEL
internal import Certificates
internal import Documents
internal import Primitives

/// The rules for a CRD outside its versions. Errors use the field names of v1beta1, as in kube-apiserver.
extension RuleChecker {
  private static let approval = "api-approved.kubernetes.io"

  /// Validates a new CRD.
  mutating func checkNewCRD(_ crd: Value) {
    if !crd.string("metadata", "name").isEmpty { checkCRDName(crd) }
    checkCRD(crd)
    checkSchemas(crd, replacing: nil)
    checkApproval(crd, replacing: nil)
  }

  /// Validates the update of a CRD. The errors that the stored CRD has too are ignored.
  static func errors(inCRD new: Value, replacing old: Value) -> [FieldError] {
    func errors(_ check: (inout RuleChecker) -> Void) -> [FieldError] {
      var checker = RuleChecker(root: new, kind: "", replacing: old)
      check(&checker)
      return checker.errors
    }
    let approval = errors { $0.checkApproval(new, replacing: old) }
    if new["spec"] == old["spec"] { return approval }
    // The paths and indices of errors depend on the list of versions.
    func identity(_ error: FieldError) -> [ByteString] {
      [FieldError.steps(of: error.field).last ?? "", error.message]
    }
    let isEstablished = Cells.isTrue("Established", in: old)
    func general(_ crd: Value) -> [FieldError] {
      errors {
        $0.checkCRD(crd)
        if isEstablished { $0.checkCABundle(crd) }
      }
    }
    let hasInvalidBundle = !errors { $0.checkCABundle(old) }.isEmpty
    let inherited = Set(general(old).map(identity))
    let immutable =
      (isEstablished ? ["spec.scope", "spec.names.kind"] : []) + [
        "spec.group", "spec.names.plural",
      ]
    return general(new).filter {
      !inherited.contains(identity($0)) && !(hasInvalidBundle && $0.field.hasSuffix("caBundle"))
    } + errors { $0.checkSchemas(new, replacing: old) }
      + immutable.compactMap { ImmutableField($0).validate(from: old, to: new) } + approval
  }

  mutating func checkCRDName(_ crd: Value) {
    let wanted = crd.string("spec", "names", "plural") + "." + crd.string("spec", "group")
    if crd.string("metadata", "name") != wanted {
      invalid(
        "metadata.name", crd[path: "metadata", "name"],
        "must be spec.names.plural+\".\"+spec.group", hint: ": \"\(wanted)\"")
    }
  }

  mutating func checkGroup(_ group: ByteString) {
    let errorMessages = NameRules.errorMessages(subdomain: group)
    if group.isEmpty {
      required("spec.group")
    } else if !errorMessages.isEmpty {
      invalid("spec.group", .string(group), errorMessages.joined(separator: ","))
    } else if !group.contains(".") {
      invalid("spec.group", .string(group), "should be a domain with at least one dot")
    }
  }

  private mutating func checkCRD(_ crd: Value) {
    let spec = crd["spec"] ?? .emptyObject
    checkGroup(spec.string("group"))
    check(spec["scope"], .present, at: "spec.scope")
    check(spec["scope"], .oneOf(["Cluster", "Namespaced"]), at: "spec.scope")
    checkVersions(spec.list("versions"))
    let names = spec["names"] ?? .emptyObject
    for field in ["plural", "singular", "kind", "listKind"] {
      check(names[field], .present, at: "spec.names.\(field)")
    }
    checkCRDNames(names, at: "spec.names")
    checkConversion(spec["conversion"] ?? .emptyObject)
    checkStoredVersions(crd.list("status", "storedVersions"), spec.list("versions"))
    if spec["preserveUnknownFields"] == true { rejectPreservedFields(spec) }
  }

  mutating func checkCRDNames(_ names: Value, at base: ByteString) {
    for field in ["plural", "singular"] where !names.string(field).isEmpty {
      checkIdentifier(names.string(field), at: "\(base).\(field)")
    }
    for field in ["kind", "listKind"] where !names.string(field).isEmpty {
      let errorMessages = NameRules.errorMessages(label1035: names.string(field).lowercased())
      if errorMessages.isEmpty { continue }
      invalid(
        "\(base).\(field)", names[field],
        "may have mixed case, but should otherwise match: " + errorMessages.joined(separator: ","))
    }
    if !names.string("kind").isEmpty, names["kind"] == names["listKind"] {
      invalid("\(base).listKind", names["listKind"], "kind and listKind may not be the same")
    }
    for field in ["shortNames", "categories"] {
      for (index, name) in names.list(field).enumerated() {
        checkIdentifier(name.string ?? "", at: "\(base).\(field)[\(index)]")
      }
    }
  }

  /// Requires an RFC 1035 label.
  mutating func checkIdentifier(_ text: ByteString, at field: ByteString) {
    let errorMessages = NameRules.errorMessages(label1035: text)
    if !errorMessages.isEmpty {
      invalid(field, .string(text), errorMessages.joined(separator: ","))
    }
  }

  private mutating func checkStoredVersions(_ stored: [Value], _ versions: [Value]) {
    let field = "status.storedVersions"
    if stored.isEmpty { return invalid(field, nil, "must have at least one stored version") }
    var unmatched = Set(stored)
    for version in versions {
      let name = version.string("name")
      if unmatched.remove(.string(name)) == nil, version["storage"] == true {
        invalid(field, .array(stored), "must have the storage version \(name)")
      }
    }
    for (index, version) in stored.enumerated() where unmatched.contains(version) {
      let name = version.string ?? ""
      invalid(
        "\(field)[\(index)]", version,
        "missing from spec.versions; \(name) was previously a storage version, and must remain in "
          + "spec.versions until a storage migration ensures no data remains persisted in \(name) and "
          + "removes \(name) from status.storedVersions")
    }
  }

  private mutating func rejectPreservedFields(_ spec: Value) {
    let field = "spec.preserveUnknownFields"
    if Self.schemaNodes(in: spec).contains(where: { $0.has("default") }) {
      invalid(field, true, "must be false in order to use defaults in the schema")
    }
    if spec.string("conversion", "strategy") != "None" {
      invalid(
        "spec.conversion.strategy", .string(spec.string("conversion", "strategy")),
        "must be None if spec.preserveUnknownFields is true")
    }
    invalid(
      field, true,
      "cannot set to true, set x-kubernetes-preserve-unknown-fields to true in "
        + "spec.versions[*].schema instead")
  }

  // MARK: The approval of Kubernetes' own groups

  private enum Approval { case missing, malformed, given }

  private static func approval(of crd: Value) -> Approval {
    let text = crd.string("metadata", "annotations", approval)
    if text.isEmpty { return .missing }
    return text.hasPrefix("unapproved") || URLParts(text)?.host.isEmpty == false
      ? .given : .malformed
  }

  private mutating func checkApproval(_ crd: Value, replacing old: Value?) {
    let group = "." + crd.string("spec", "group")
    let state = Self.approval(of: crd)
    guard group.hasSuffix(".k8s.io") || group.hasSuffix(".kubernetes.io"),
      state != old.map(Self.approval(of:))
    else { return }
    let field = "metadata.annotations[\(Self.approval)]"
    let rule = "protected groups must have approval annotation \"\(Self.approval)\""
    let link = "see https://github.com/kubernetes/enhancements/pull/1111"
    if state == .missing { required(field, "\(rule), \(link)") }
    if state == .malformed {
      invalid(
        field, crd[path: "metadata", "annotations", Self.approval],
        "\(rule) with either a URL or a reason starting with \"unapproved\", \(link)")
    }
  }

  // MARK: Conversion

  private static let clientField = "spec.conversion.webhookClientConfig"

  private mutating func checkConversion(_ conversion: Value) {
    check(conversion["strategy"], .present, at: "spec.conversion.strategy")
    check(conversion["strategy"], .oneOf(["None", "Webhook"]), at: "spec.conversion.strategy")
    let versionsField = "spec.conversion.conversionReviewVersions"
    let client = conversion[path: "webhook", "clientConfig"]
    let versions = conversion.list("webhook", "conversionReviewVersions")
    guard conversion["strategy"] == "Webhook" else {
      let rule = "should not be set when strategy is not set to Webhook"
      if client != nil { forbidden(Self.clientField, rule) }
      if !versions.isEmpty { forbidden(versionsField, rule) }
      return
    }
    if let client {
      checkClientConfig(client, at: Self.clientField)
      if client["url"] == nil, let service = client["service"] { checkWebhookService(service) }
    } else {
      required(Self.clientField, "required when strategy is set to Webhook")
    }
    var seen: Set<ByteString> = []
    for (index, version) in versions.compactMap(\.string).enumerated() {
      invalid(
        "\(versionsField)[\(index)]", version,
        seen.insert(version).inserted
          ? NameRules.errorMessages(label1035: version) : ["duplicate version"])
    }
    if versions.isEmpty {
      required(versionsField)
    } else if seen.isDisjoint(with: ["v1", "v1beta1"]) {
      invalid(versionsField, .array(versions), "must include at least one of v1, v1beta1")
    }
  }

  private mutating func checkWebhookService(_ service: Value) {
    let base = "\(Self.clientField).service"
    // kube-apiserver reports each of these two fields under the other's name.
    for (field, shown) in [("namespace", "name"), ("name", "namespace")]
    where service.string(field).isEmpty {
      report(.required, "\(base).\(shown)", "Required value", hint: ": set the \(field)")
    }
    if !(1...65_535).contains(service.number("port", or: 443)) {
      invalid(
        "\(base).port", service["port"], "port is not valid: must be between 1 and 65535, inclusive"
      )
    }
    let path = service.string("path")
    if path.isEmpty || path == "/" { return }
    var details = path.utf8.first == UInt8(ascii: "/") ? [] : ["must start with a '/'"]
    var rest = path.utf8.dropFirst()
    if rest.last == UInt8(ascii: "/") { rest.removeLast() }
    let segments = rest.split(separator: UInt8(ascii: "/"), omittingEmptySubsequences: false)
    for (index, segment) in segments.prefix(FieldError.countMax).enumerated() {
      details +=
        segment.isEmpty
        ? ["segment[\(index)] may not be empty"]
        : NameRules.errorMessages(subdomain: ByteString(decoding: segment))
          .map { "segment[\(index)]: \($0)" }
    }
    invalid("\(base).path", path, details)
  }

  /// Requires a certificate in the CA bundle. New CRDs are exempt, because they often have a placeholder there.
  private mutating func checkCABundle(_ crd: Value) {
    let text = crd.string("spec", "conversion", "webhook", "clientConfig", "caBundle")
    guard crd[path: "spec", "conversion", "strategy"] == "Webhook", !text.isEmpty else { return }
    let blocks = PEMBlock.all(in: Base64.decoded(text) ?? [])
    let certificates = blocks.filter { $0.type == "CERTIFICATE" && !$0.hasHeaders }
    if certificates.contains(where: { CertificateDetails(der: $0.bytes) != nil }) { return }
    let cause =
      blocks.isEmpty
      ? "unable to parse bytes as PEM block" : "no valid certificate authority data seen"
    invalid(
      "\(Self.clientField).caBundle", .string(text), "unable to load root certificates: \(cause)")
  }
}
