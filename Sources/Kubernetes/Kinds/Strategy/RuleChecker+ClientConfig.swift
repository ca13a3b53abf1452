internal import APIMachinery
internal import Documents

extension RuleChecker {
  mutating func checkClientConfig(_ client: Value, at field: String) {
    let address = client["url"]?.text
    if (address == nil) == (client["service"] == nil) {
      return required(field, "exactly one of url or service is required")
    }
    guard let address else { return }
    let scheme = address.prefix { $0 != ":" }
    if scheme != "https" || !address.hasPrefix("https://") {
      invalid(
        "\(field).url", .string(String(scheme)),
        "'https' is the only allowed URL scheme; desired format: https://host[/path]")
    } else if address.contains(where: { "?#@".contains($0) }) {
      invalid("\(field).url", .string(address), "must have no user, query or fragment")
    }
  }
}
