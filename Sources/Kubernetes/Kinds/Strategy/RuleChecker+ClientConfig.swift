internal import APIMachinery
internal import CEL
internal import Documents
internal import Primitives

extension RuleChecker {
  mutating func checkClientConfig(_ client: Value, at field: ByteString) {
    let address = client["url"]?.string
    if (address == nil) == (client["service"] == nil) {
      return required(field, "exactly one of url or service is required")
    }
    guard let address else { return }
    let (field, form) = ("\(field).url", "; desired format: https://host[/path]")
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
