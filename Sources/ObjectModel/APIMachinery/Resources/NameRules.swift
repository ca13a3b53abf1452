public import KeelsonPrimitives

public enum NamespaceName {
  /// Returns why a namespace name is invalid, phrased to follow the name; nil if it is valid.
  public static func errorMessage(_ name: ByteString) -> ByteString? {
    let errorMessages = NameRules.errorMessages(label: name)
    if errorMessages.isEmpty { return nil }
    return errorMessages.first { $0.hasPrefix("must ") }
      ?? "must be lower-case letters, digits and '-', with a letter or digit at both ends"
  }
}

/// Validates the syntax of names, labels and annotations. `errorMessages` returns an empty array for a valid string.
public enum NameRules {
  /// The syntax of a kind's object names.
  public enum Rule: Sendable {
    /// A DNS subdomain: labels separated by dots, at most 253 characters (RFC 1123).
    case subdomain
    /// Lower-case letters, digits and dashes, at most 63 characters (RFC 1123).
    case label
    /// Any string that is valid as one segment of a URL path.
    case pathSegment
  }

  public static func errorMessages(name: ByteString, rule: Rule) -> [ByteString] {
    switch rule {
    case .subdomain: return errorMessages(subdomain: name)
    case .label: return errorMessages(label: name)
    case .pathSegment:
      if name == "." || name == ".." { return ["may not be '\(name)'"] }
      return ["/", "%"].filter { (mark: Unicode.Scalar) in name.contains(mark) }
        .map { "may not contain '\($0)'" }
    }
  }

  public static func isSubdomain(_ text: ByteString) -> Bool {
    text.withUTF8 { unsafe $0.count <= 253 && isLabels($0) }
  }

  /// Returns whether the bytes are DNS labels separated by dots. Lengths are not checked.
  private static func isLabels(_ text: some Sequence<UInt8>) -> Bool {
    // Each label must start and end with a letter or a digit.
    var previous = UInt8(ascii: ".")
    for byte in text {
      switch byte {
      case UInt8(ascii: "-"): if previous == UInt8(ascii: ".") { return false }
      case UInt8(ascii: "."): if !isLowerOrDigit(previous) { return false }
      default: if !isLowerOrDigit(byte) { return false }
      }
      previous = byte
    }
    return isLowerOrDigit(previous)
  }

  /// Returns whether a string is valid as the key of a label or an annotation.
  public static func isQualifiedName(_ text: ByteString) -> Bool {
    text.withUTF8 { text in
      guard let slash = unsafe text.firstIndex(of: UInt8(ascii: "/")) else {
        return unsafe text.count <= 63 && isWord(text)
      }
      let domain = unsafe UnsafeBufferPointer(rebasing: text[..<slash])
      let name = unsafe UnsafeBufferPointer(rebasing: text[(slash + 1)...])
      return unsafe name.count <= 63 && isWord(name) && domain.count <= 253 && isLabels(domain)
    }
  }

  public static func errorMessages(label text: ByteString) -> [ByteString] {
    let isLabel = text.withUTF8 { text in
      unsafe text.count <= 63 && isLabels(text) && !text.contains(UInt8(ascii: "."))
    }
    if isLabel { return [] }
    var errorMessages = text.utf8.count > 63 ? ["must be no more than 63 characters"] : []
    if !isLabels(text.utf8[...]) {
      errorMessages.append(labelRule)
    } else if text.utf8.contains(UInt8(ascii: ".")) {
      errorMessages.append("must not contain dots")
    }
    return errorMessages
  }

  /// Validates an RFC 1035 label, which must start with a letter.
  public static func errorMessages(label1035 text: ByteString) -> [ByteString] {
    var errorMessages = text.utf8.count > 63 ? ["must be no more than 63 characters"] : []
    let beginsWithLetter = text.utf8.first.map { (0x61...0x7a).contains($0) } ?? false
    if !beginsWithLetter || !isLabels(text.utf8[...]) || text.utf8.contains(UInt8(ascii: ".")) {
      errorMessages.append(label1035Rule)
    }
    return errorMessages
  }

  public static func errorMessages(subdomain text: ByteString) -> [ByteString] {
    if isSubdomain(text) { return [] }
    return (text.utf8.count > 253 ? ["must be no more than 253 characters"] : [])
      + (isLabels(text.utf8[...]) ? [] : [subdomainRule])
  }

  /// Validates a DNS subdomain with the prefix `*.`.
  public static func errorMessages(wildcard text: ByteString) -> [ByteString] {
    (text.utf8.count > 253 ? ["must be no more than 253 characters"] : [])
      + (text.hasPrefix("*.") && isLabels(text.utf8.dropFirst(2)) ? [] : [wildcardRule])
  }

  public static func errorMessages(qualifiedName text: ByteString) -> [ByteString] {
    if isQualifiedName(text) { return [] }
    let parts = text.parts(separatedBy: "/", maxSplits: 2)
    guard parts.count <= 2, let name = parts.last else {
      return [
        "a valid label key " + wordRule
          + " with an optional DNS subdomain prefix and '/' (e.g. 'example.com/MyName')"
      ]
    }
    var errorMessages: [ByteString] = []
    if parts.count == 2 {
      errorMessages +=
        parts[0].isEmpty
        ? ["prefix part must be non-empty"]
        : self.errorMessages(subdomain: parts[0]).map { "prefix part \($0)" }
    }
    if name.isEmpty { errorMessages.append("name part must be non-empty") }
    if name.utf8.count > 63 { errorMessages.append("name part must be no more than 63 bytes") }
    if !isWord(name) { errorMessages.append("name part " + wordRule) }
    return errorMessages
  }

  public static func errorMessages(labelValue text: ByteString) -> [ByteString] {
    if text.isEmpty { return [] }
    if text.withUTF8({ unsafe $0.count <= 63 && isWord($0) }) { return [] }
    return (text.utf8.count > 63 ? ["must be no more than 63 bytes"] : [])
      + (isWord(text) ? [] : [labelValueRule])
  }

  public static func errorMessages(portName text: ByteString) -> [ByteString] {
    let bytes = text.utf8
    var errorMessages: [ByteString] = []
    if bytes.count > 15 { errorMessages.append("must be no more than 15 characters") }
    if !bytes.allSatisfy({ isLowerOrDigit($0) || $0 == UInt8(ascii: "-") }) {
      errorMessages.append(
        "must contain only alpha-numeric characters (a-z, 0-9), and hyphens (-)")
    }
    if !bytes.contains(where: { (0x61...0x7a).contains($0) }) {
      errorMessages.append("must contain at least one letter (a-z)")
    }
    if zip(bytes, bytes.dropFirst()).contains(where: { $0 == $1 && $0 == UInt8(ascii: "-") }) {
      errorMessages.append("must not contain consecutive hyphens")
    }
    if bytes.first == UInt8(ascii: "-") || bytes.last == UInt8(ascii: "-") {
      errorMessages.append("must not begin or end with a hyphen")
    }
    return errorMessages
  }

  /// Validates a key of a ConfigMap or a Secret.
  public static func errorMessages(dataKey text: ByteString) -> [ByteString] {
    let isKey = text.withUTF8 { text in
      unsafe (1...253).contains(text.count) && text[0] != UInt8(ascii: ".")
        && text.allSatisfy(isInWord)
    }
    if isKey { return [] }
    var errorMessages = text.utf8.count > 253 ? ["must be no more than 253 characters"] : []
    if text.isEmpty || !text.utf8.allSatisfy(isInWord) { errorMessages.append(dataKeyRule) }
    if text == "." {
      errorMessages.append("must not be '.'")
    } else if text.hasPrefix("..") {
      errorMessages.append(text == ".." ? "must not be '..'" : "must not start with '..'")
    }
    return errorMessages
  }

  // MARK: kube-apiserver's messages

  /// Formats a syntax rule as kube-apiserver does, with examples and the regular expression.
  private static func rule(_ text: ByteString, _ pattern: ByteString, _ examples: ByteString...)
    -> ByteString
  {
    "\(text) (e.g. " + examples.map { "'\($0)', " }.joined(separator: " or ")
      + "regex used for validation is '\(pattern)')"
  }

  private static let alphanumericEnds = "and must start and end with an alphanumeric character"
  private static let label = "[a-z0-9]([-a-z0-9]*[a-z0-9])?"
  private static let word = "([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9]"

  private static let labelRule = rule(
    "a lowercase RFC 1123 label must consist of lower case alphanumeric characters or '-', "
      + alphanumericEnds, label, "my-name", "123-abc")
  private static let label1035Rule = rule(
    "a DNS-1035 label must consist of lower case alphanumeric characters or '-', start with an "
      + "alphabetic character, and end with an alphanumeric character",
    "[a-z]([-a-z0-9]*[a-z0-9])?", "my-name", "abc-123")
  private static let subdomainRule = rule(
    "a lowercase RFC 1123 subdomain must consist of lower case alphanumeric characters, '-' or '.', "
      + alphanumericEnds, "\(label)(\\.\(label))*", "example.com")
  private static let wildcardRule = rule(
    "a wildcard DNS-1123 subdomain must start with '*.', followed by a valid DNS subdomain, which must "
      + "consist of lower case alphanumeric characters, '-' or '.' and end with an alphanumeric "
      + "character", "\\*\\.\(label)(\\.\(label))*", "*.example.com")
  private static let wordRule = rule(
    "must consist of alphanumeric characters, '-', '_' or '.', " + alphanumericEnds, word, "MyName",
    "my.name", "123-abc")
  private static let labelValueRule = rule(
    "a valid label must be an empty string or consist of alphanumeric characters, '-', '_' or '.', "
      + alphanumericEnds, "(\(word))?", "MyValue", "my_value", "12345")
  private static let dataKeyRule = rule(
    "a valid config key must consist of alphanumeric characters, '-', '_' or '.'",
    "[-._a-zA-Z0-9]+", "key.name", "KEY_NAME", "key-name")

  /// Returns whether a string consists of letters, digits, `-`, `_` and `.`, with a letter or digit at both ends.
  public static func isWord(_ text: ByteString) -> Bool { isWord(text.utf8[...]) }

  private static func isWord(_ text: some BidirectionalCollection<UInt8>) -> Bool {
    guard let first = text.first, let last = text.last else { return false }
    return isLetterOrDigit(first) && isLetterOrDigit(last) && text.allSatisfy(isInWord)
  }

  private static func isInWord(_ byte: UInt8) -> Bool {
    isLetterOrDigit(byte) || byte == UInt8(ascii: "-") || byte == UInt8(ascii: "_")
      || byte == UInt8(ascii: ".")
  }

  private static func isLowerOrDigit(_ byte: UInt8) -> Bool {
    (0x30...0x39).contains(byte) || (0x61...0x7a).contains(byte)
  }

}
