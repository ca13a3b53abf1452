internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonCEL
internal import KeelsonDocuments
internal import KeelsonPrimitives

extension RuleChecker {
  /// Validates the `port` of a reference to the Service of a webhook or an aggregated API server.
  mutating func checkBackendPort(of service: ServiceReference) {
    if (1...65_535).contains(service.port ?? 443) { return }
    invalid(\.port, of: service, "port is not valid: must be between 1 and 65535, inclusive")
  }

  /// Validates the Service of an admission or conversion webhook.
  private mutating func checkWebhookService(_ service: ServiceReference) {
    // kube-apiserver reports each of these two fields under the other's name.
    let fields = [\ServiceReference.namespace, \.name]
    for (field, shown) in zip(fields, fields.reversed()) where service.string(field).isEmpty {
      report(.required, shown, "Required value", hint: ": set the \(field)")
    }
    checkBackendPort(of: service)
    let (path, field) = (service.path ?? "", \ServiceReference.path)
    if path.isEmpty || path == "/" { return }
    if !path.hasPrefix("/") { invalid(field, path, ["must start with a '/'"]) }
    var segments = ByteString(decoding: path.utf8.dropFirst()).parts(separatedBy: "/")
    if segments.count > 1, segments.last == "" { segments.removeLast() }
    for (index, segment) in segments.prefix(FieldError.countMax).enumerated() {
      let messages =
        segment.isEmpty
        ? [" may not be empty"] : NameRules.errorMessages(subdomain: segment).map { ": " + $0 }
      invalid(field, path, messages.map { "segment[\(index)]\($0)" })
    }
  }

  /// Validates the versions of the review that a webhook accepts. `detail` explains that one is required.
  mutating func checkReviewVersions(
    _ versions: ListView<ByteString>, at field: any FieldName, _ detail: ByteString = ""
  ) {
    if versions.isEmpty { return required(field, detail) }
    var seen: Set<ByteString> = []
    each(versions.values, at: field) { checker, index, _ in
      let name = versions[index]
      checker.invalid(
        "", name,
        seen.insert(name).inserted
          ? NameRules.errorMessages(label1035: name) : ["duplicate version"])
    }
    if seen.isDisjoint(with: ["v1", "v1beta1"]) {
      invalid(field, versions.raw, "must include at least one of v1, v1beta1")
    }
  }

  /// Requires an RFC 1035 label.
  mutating func checkIdentifier(_ text: ByteString, at field: any FieldName) {
    invalid(field, text, joining: NameRules.errorMessages(label1035: text))
  }

  /// Validates the name of a kind, unless it is empty.
  mutating func checkKindName(_ name: ByteString, at field: any FieldName) {
    let rules = NameRules.errorMessages(label1035: name.lowercased()).joined(separator: ",")
    if name.isEmpty || rules.isEmpty { return }
    invalid(field, name.raw, "may have mixed case, but should otherwise match: \(rules)")
  }

  mutating func checkClientConfig(_ client: WebhookClientConfig, at field: any FieldName) {
    let address = client.url
    if (address == nil) == (client.service == nil) {
      return required(field, "exactly one of url or service is required")
    }
    inside(.field(field.fieldPath)) {
      $0.ifSet(\.service, of: client) { $0.checkWebhookService($1) }
    }
    guard let address else { return }
    let (field, form) = (
      "\(field.fieldPath).\(\WebhookClientConfig.url)", "; desired format: https://host[/path]"
    )
    let fragment = address.drop { $0 != "#" }
    let query = address.dropLast(fragment.count).drop { $0 != "?" }
    let base = ByteString(address.dropLast(fragment.count + query.count))
    guard let url = URLParts(base.contains(":") ? base : "/" + base) else {
      return required(field, "url must be a valid URL: \(GoText.quoted(address))\(form)")
    }
    // The scheme must be in lower case, because `HTTPSAddress` expects that.
    if !address.hasPrefix("https:") {
      invalid(field, .string(url.scheme), "'https' is the only allowed URL scheme\(form)")
    }
    if url.host.isEmpty { invalid(field, "", "host must be specified\(form)") }
    if !url.host.isEmpty, let user = SplitURL(base).userInfo {
      invalid(field, user, ["user information is not permitted in the URL"])
    }
    for (part, name) in [(fragment, "fragments"), (query, "query parameters")] where part.count > 1
    {
      invalid(field, ByteString(part.dropFirst()), ["\(name) are not permitted in the URL"])
    }
  }
}
