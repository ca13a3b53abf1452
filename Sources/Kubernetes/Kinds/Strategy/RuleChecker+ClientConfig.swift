internal import APIMachinery
internal import APITypes
internal import CEL
internal import Documents
internal import Primitives

extension RuleChecker {
  /// Validates the `port` of a reference to the Service of a webhook or an aggregated API server.
  mutating func checkBackendPort(of service: ServiceReference) {
    if (1...65_535).contains(service.port ?? 0) { return }
    invalid(\.port, of: service, "port is not valid: must be between 1 and 65535, inclusive")
  }

  mutating func checkClientConfig(_ client: WebhookClientConfig, at field: any FieldName) {
    let address = client.url
    if (address == nil) == (client.service == nil) {
      return required(field, "exactly one of url or service is required")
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
    let authority = base.dropFirst(url.scheme.count + "://".count).prefix { $0 != "/" }
    if !url.host.isEmpty, let end = authority.lastIndex(of: "@") {
      invalid(
        field, ByteString(authority[..<end]), ["user information is not permitted in the URL"])
    }
    for (part, name) in [(fragment, "fragments"), (query, "query parameters")] where part.count > 1
    {
      invalid(field, ByteString(part.dropFirst()), ["\(name) are not permitted in the URL"])
    }
  }
}
