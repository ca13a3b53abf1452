internal import KeelsonDocuments
internal import KeelsonPrimitives

/// A named string format, such as `dns1123Label`.
///
/// Source: "Kubernetes format library" in https://kubernetes.io/docs/reference/using-api/cel.
public struct NamedFormat: Hashable, Sendable {
  let name: ByteString

  static let names = [
    "dns1123Label", "dns1123Subdomain", "dns1035Label", "qualifiedName", "dns1123LabelPrefix",
    "dns1123SubdomainPrefix", "dns1035LabelPrefix", "labelValue", "uri", "uuid", "byte", "date",
    "datetime",
  ]

  /// Looks up a format by name; nil if it is unknown.
  init?(_ name: ByteString) {
    guard Self.names.contains(name) else { return nil }
    self.name = name
  }

  private static func compiled(_ pattern: ByteString) -> RegularExpression? {
    try? RegularExpression("^(?:\(pattern))$")
  }

  private static let label = compiled("[a-z0-9]([-a-z0-9]*[a-z0-9])?")
  private static let serviceLabel = compiled("[a-z]([-a-z0-9]*[a-z0-9])?")
  private static let subdomain = compiled(
    #"[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*"#)
  private static let word = compiled("([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9]")
  private static let base64 = compiled(
    "([A-Za-z0-9+/]{4})*[A-Za-z0-9+/]{2}(==|[A-Za-z0-9+/][A-Za-z0-9+/=])")
  private static let uuid = compiled(
    "(?i)[0-9a-f]{8}-?[0-9a-f]{4}-?[0-9a-f]{4}-?[0-9a-f]{4}-?[0-9a-f]{12}")

  /// Validates a string, and returns an empty array if it is valid.
  func errorMessages(_ text: ByteString) -> [ByteString] {
    switch name {
    case "dns1123Label", "dns1123LabelPrefix":
      return check(
        text, Self.label, 63,
        "must consist of lower-case letters, digits and '-', with a letter or digit at both ends")
    case "dns1035Label", "dns1035LabelPrefix":
      return check(
        text, Self.serviceLabel, 63,
        "must consist of lower-case letters, digits and '-', with a letter in front and a letter or "
          + "digit at the end")
    case "dns1123Subdomain", "dns1123SubdomainPrefix":
      return check(
        text, Self.subdomain, 253,
        "must consist of lower-case letters, digits, '-' and '.', with a letter or digit at both "
          + "ends and around each '.'")
    case "labelValue": return text.isEmpty ? [] : checkWord(text)
    case "qualifiedName": return checkQualifiedName(text)
    case "uri": return URLParts(text) == nil ? ["must be an absolute URL or an absolute path"] : []
    case "uuid": return Self.uuid?.matches(text) == true ? [] : ["does not match the UUID format"]
    case "byte": return Self.base64?.matches(text) == true ? [] : ["invalid base64"]
    case "date": return Timestamp(date: text) == nil ? ["invalid date"] : []
    default: return Timestamp(dateTime: text) == nil ? ["invalid datetime"] : []
    }
  }

  private func check(
    _ text: ByteString, _ pattern: RegularExpression?, _ most: Int, _ rule: ByteString
  ) -> [ByteString] {
    var errorMessages: [ByteString] = []
    var whole = text
    // A name prefix may end with a dash, because a suffix will be appended.
    if name.hasSuffix("Prefix"), text.utf8.count > 1, text.hasSuffix("-") {
      whole = text.dropLast() + "a"
    }
    if text.utf8.count > most { errorMessages.append("must be no more than \(most) characters") }
    if pattern?.matches(whole) != true { errorMessages.append(rule) }
    return errorMessages
  }

  private func checkWord(_ text: ByteString) -> [ByteString] {
    check(
      text, Self.word, 63,
      "must consist of letters, digits, '-', '_' and '.', with a letter or digit at both ends")
  }

  private func checkQualifiedName(_ text: ByteString) -> [ByteString] {
    let parts = text.split(separator: "/", omittingEmptySubsequences: false).map(ByteString.init)
    if parts.count > 2 { return ["must have at most one '/'"] }
    let prefix = NamedFormat("dns1123Subdomain")
    return (parts.count == 2 ? prefix?.errorMessages(parts[0]) ?? [] : [])
      + checkWord(parts.last ?? "")
  }
}
