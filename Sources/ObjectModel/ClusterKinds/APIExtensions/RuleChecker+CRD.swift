internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonCEL
internal import KeelsonCertificates
internal import KeelsonDocuments
internal import KeelsonPrimitives

/// The rules for a CRD outside its versions. Errors use the field names of v1beta1, as in kube-apiserver.
extension RuleChecker {
  typealias Names = CustomResourceDefinitionNames

  /// Validates a new CRD.
  mutating func checkNewCRD(_ crd: CRD) {
    if !crd.metadata.name.isEmpty { checkCRDName(crd) }
    checkCRD(crd)
    checkSchemas(crd, replacing: nil)
    checkApproval(crd, replacing: nil)
  }

  /// Validates the update of a CRD. The errors that the stored CRD has too are ignored.
  mutating func checkCRDUpdate(from old: CRD, to new: CRD) {
    defer { checkApproval(new, replacing: old) }
    if new.spec == old.spec { return }
    // The paths and indices of errors depend on the list of versions.
    func identity(_ error: FieldError) -> [ByteString] {
      [FieldError.steps(of: error.field).last ?? "", error.message]
    }
    let isEstablished = old.hasCondition("Established")
    let inherited = Set(Self.collect(old.raw) { $0.checkCRD(old) }.map(identity))
    report(Self.collect(new.raw) { $0.checkCRD(new) }.filter { !inherited.contains(identity($0)) })
    if isEstablished, Self.collect(old.raw, { $0.checkCABundle(old) }).isEmpty {
      checkCABundle(new)
    }
    checkSchemas(new, replacing: old)
    let accepted = isEstablished ? [\CRD.spec.scope, \.spec.names.kind] : []
    for field in accepted + [\CRD.spec.group, \.spec.names.plural] {
      immutable(field, of: old, and: new)
    }
  }

  mutating func checkCRDName(_ crd: CRD) {
    let wanted = crd.spec.names.plural + "." + crd.spec.group
    if crd.metadata.name != wanted {
      invalid(
        \CRD.metadata.name, crd[\.metadata.name],
        "must be spec.names.plural+\".\"+spec.group", hint: ": \"\(wanted)\"")
    }
  }

  mutating func checkGroup(_ group: ByteString) {
    let errorMessages = NameRules.errorMessages(subdomain: group)
    if group.isEmpty {
      required(\CRD.spec.group)
    } else if !errorMessages.isEmpty {
      invalid(\CRD.spec.group, .string(group), errorMessages.joined(separator: ","))
    } else if !group.contains(".") {
      invalid(\CRD.spec.group, .string(group), "should be a domain with at least one dot")
    }
  }

  private mutating func checkCRD(_ crd: CRD) {
    let spec = crd.spec
    checkGroup(spec.group)
    requireChoice(\.spec.scope, of: crd, ["Cluster", "Namespaced"])
    checkVersions(spec.versions)
    let names = spec.names
    inside(\CRD.spec.names) { $0.require(\.plural, \.singular, \.kind, \.listKind, of: names) }
    checkCRDNames(names, at: \CRD.spec.names)
    checkConversion(spec.conversion ?? .init())
    checkStoredVersions(crd.status.storedVersions, spec.versions)
    if spec.preserveUnknownFields { rejectPreservedFields(spec) }
  }

  mutating func checkCRDNames(_ names: Names, at base: AnyKeyPath) {
    for field in [\Names.plural, \.singular] where !names.string(field).isEmpty {
      checkIdentifier(names.string(field), at: "\(base).\(field)")
    }
    for field in [\Names.kind, \.listKind] {
      checkKindName(names.string(field), at: "\(base).\(field)")
    }
    if !names.kind.isEmpty, names.kind == names.listKind {
      invalid(
        "\(base).\(\Names.listKind)", names.listKind.raw, "kind and listKind may not be the same")
    }
    for field in [\Names.shortNames, \.categories] {
      for (index, name) in names[keyPath: field].enumerated() {
        checkIdentifier(name, at: "\(base).\(field)[\(index)]")
      }
    }
  }

  private mutating func checkStoredVersions(
    _ stored: ListView<ByteString>, _ versions: ListView<CRDVersion>
  ) {
    let field = \CRD.status.storedVersions
    if stored.isEmpty { return invalid(field, nil, "must have at least one stored version") }
    var unmatched = Set(stored)
    for version in versions {
      let name = version.name
      if unmatched.remove(name) == nil, version.storage {
        invalid(field, stored.raw, "must have the storage version \(name)")
      }
    }
    for (index, name) in stored.enumerated() where unmatched.contains(name) {
      invalid(
        "\(field)[\(index)]", name.raw,
        "missing from spec.versions; \(name) was previously a storage version, and must remain in "
          + "spec.versions until a storage migration ensures no data remains persisted in \(name) and "
          + "removes \(name) from status.storedVersions")
    }
  }

  private mutating func rejectPreservedFields(_ spec: CustomResourceDefinitionSpec) {
    let field = \CRD.spec.preserveUnknownFields
    if Self.schemaNodes(in: spec).contains(where: { $0.has("default") }) {
      invalid(field, true, "must be false in order to use defaults in the schema")
    }
    if spec.conversion?.strategy != "None" {
      invalid(
        \CRD.spec.conversion?.strategy, .string(spec.conversion?.strategy ?? ""),
        "must be None if spec.preserveUnknownFields is true")
    }
    invalid(
      field, true,
      "cannot set to true, set x-kubernetes-preserve-unknown-fields to true in "
        + "spec.versions[*].schema instead")
  }

  // MARK: The approval of Kubernetes' own groups

  private mutating func checkApproval(_ crd: CRD, replacing old: CRD?) {
    guard let approval = APIApproval(of: crd.raw),
      approval.state != old.map({ APIApproval(annotatedOn: $0).state })
    else { return }

    let field = \CRD.metadata.annotations[APIApproval.annotation]
    if approval.state == .missing { required(field, approval.message) }
    if approval.state == .malformed { invalid(field, of: crd, approval.message) }
  }

  // MARK: Conversion

  private static let clientField = "spec.conversion.webhookClientConfig"

  private mutating func checkConversion(_ conversion: CustomResourceConversion) {
    inside(\CRD.spec.conversion) {
      $0.requireChoice(\.strategy, of: conversion, ["None", "Webhook"])
    }
    let versionsField = "spec.conversion.conversionReviewVersions"
    let client = conversion.webhook?.clientConfig?.as(WebhookClientConfig.self)
    let versions = conversion.webhook?.conversionReviewVersions ?? []
    guard conversion.strategy == "Webhook" else {
      let rule = "should not be set when strategy is not set to Webhook"
      if client != nil { forbidden(Self.clientField, rule) }
      if !versions.isEmpty { forbidden(versionsField, rule) }
      return
    }
    if let client {
      checkClientConfig(client, at: Self.clientField)
    } else {
      required(Self.clientField, "required when strategy is set to Webhook")
    }
    checkReviewVersions(versions, at: versionsField)
  }

  /// Requires a certificate in the CA bundle. New CRDs are exempt, because they often have a placeholder there.
  private mutating func checkCABundle(_ crd: CRD) {
    let text = crd.spec.conversion?.webhook?.clientConfig?.caBundle ?? ""
    guard crd.spec.conversion?.strategy == "Webhook", !text.isEmpty else { return }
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
