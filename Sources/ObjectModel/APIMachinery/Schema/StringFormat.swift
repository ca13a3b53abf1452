internal import KeelsonCEL
internal import KeelsonDocuments
public import KeelsonPrimitives

/// The values of `format` that kube-apiserver checks in custom resources. It ignores all others.
///
/// Source: `JSONSchemaProps.format` in
/// https://kubernetes.io/docs/reference/kubernetes-api/extend-resources/custom-resource-definition-v1.
public enum StringFormat: ByteString, Sendable {
  case bsonobjectid, byte, cidr, creditcard, date, datetime, duration, email, hexcolor, hostname
  case ipv4, ipv6, isbn, isbn10, isbn13, k8slongname, k8sshortname, mac, password, rgbcolor, ssn
  case uri, uuid, uuid3, uuid4, uuid5

  /// Looks up a format. Dashes in its name are ignored, so `date-time` is `datetime`.
  public init?(name: ByteString) { self.init(rawValue: name.filter { $0 != "-" }) }

  func matches(_ text: ByteString) -> Bool {
    func isAll(_ pattern: ByteString) -> Bool { PatternCache.matches("^(?:\(pattern))$", text) }
    switch self {
    case .bsonobjectid: return isAll("[[:xdigit:]]{24}")
    case .byte:
      return !text.isEmpty && Base64.unbroken(text) == text
        && Base64.firstInvalidOffset(in: text) == nil
    case .cidr: return IPRange(Self.withoutLeadingZeros(text)) != nil
    case .creditcard: return Self.isCardNumber(text.utf8.filter(isDigit))
    case .date: return text.utf8.count == 10 && Timestamp.seconds(text + "T00:00:00Z") != nil
    case .datetime:
      return isAll(Self.dateTime)
        && Self.date.matches(ByteString(decoding: text.utf8.prefix(10)))
    case .duration: return isAll(Self.goDuration) || PatternCache.matches(Self.amountOfTime, text)
    case .email: return isAll(Self.mailAddress)
    case .hexcolor: return isAll("#?([[:xdigit:]]{3}){1,2}")
    case .hostname:
      return text.utf8.count <= 255 && isAll(Self.hostName)
        && text.utf8.split(separator: UInt8(ascii: ".")).allSatisfy { $0.count <= 63 }
    case .ipv4:
      return text.utf8.contains(UInt8(ascii: "."))
        && IPAddress(Self.withoutLeadingZeros(text)) != nil
    case .ipv6: return IPAddress(text)?.isVersion6 == true
    case .isbn: return Self.isbn10.matches(text) || Self.isbn13.matches(text)
    case .isbn10: return Self.isBookNumber(text, length: 10)
    case .isbn13: return Self.isBookNumber(text, length: 13)
    case .k8slongname: return text.utf8.count <= 253 && isAll("\(Self.label)(\\.\(Self.label))*")
    case .k8sshortname: return text.utf8.count <= 63 && isAll(Self.label)
    case .mac:
      return [6, 8, 20].contains(text.utf8.count { !":-.".utf8.contains($0) } / 2)
        && isAll(Self.hardwareAddress)
    case .password: return true
    case .rgbcolor: return isAll(#"rgb\((\#(Self.intensity),){2}\#(Self.intensity)\)"#)
    case .ssn: return isAll(#"\d{3}[- ]\d{2}[- ]\d{4}"#)
    case .uri:
      // A request URI has no fragment. Like `^`, a `#` is allowed in its path and query, but not in its host.
      let plain = text.replacing("#", with: "^")
      return URLParts(plain) != nil || isAll(#"\*|[a-zA-Z][-+.a-zA-Z0-9]*:"#)
    case .uuid: return isAll(Self.uuid(version: "[0-9a-f]", variant: "[0-9a-f]"))
    case .uuid3: return isAll(Self.uuid(version: "3", variant: "[0-9a-f]"))
    case .uuid4: return isAll(Self.uuid(version: "4", variant: "[89ab]"))
    case .uuid5: return isAll(Self.uuid(version: "5", variant: "[89ab]"))
    }
  }

  // MARK: Patterns

  private static let label = "[a-z0-9]([-a-z0-9]*[a-z0-9])?"
  private static let intensity = #"\s*([1-9]?\d|1\d\d|2[0-4]\d|25[0-5])\s*"#
  private static let dateTime =
    #"(?i).{10}t([01]\d|2[0-3])(:[0-5]\d){2}([^t]\d+)?(z|[-+]\d\d:\d\d)(t(?s:.*))?"#
  private static let goDuration = #"[-+]?(0|((\d+\.?\d*|\.\d+)([nuµμm]?s|m|h))+)"#
  /// A number with a unit anywhere in a string, as in `3 days`.
  private static let amountOfTime =
    #"(?i)\d\s*(([nuµm]?s|m|hr?|d|wk?)([^a-zµ]|$)|nano|micro|milli|sec|min|hour|day|week)"#
  private static let hardwareAddress =
    "(xx:)+xx|(xx-)+xx|(xxxx\\.)+xxxx".replacing("x", with: "[[:xdigit:]]")
  /// A single label, which may have a dash only as its second character, or labels before a top-level domain.
  private static let hostName =
    #"x-?x*|(x((x|-)*x)?\.)+\p{L}{2,}"#.replacing("x", with: #"[0-9\p{L}\p{S}]"#)

  /// One address of RFC 5322, with or without a display name.
  private static let mailAddress: ByteString = {
    let atom = #"[^\x00-\x20\x7f()<>\[\]:;@\\,."]+"#
    let dotted = #"\#(atom)(\.\#(atom))*"#
    let quoted = #""([^"\\\x00-\x08\x0a-\x1f\x7f]|\\.)+""#
    let gap = #"([ \t]|\([^()]*\))"#
    let address = #"[ \t]*(\#(dotted)|\#(quoted))@[ \t]*(\#(dotted)|\[[[:xdigit:]:.]+\])"#
    let name = #"(\#(atom)|\.|\#(quoted)|""|\#(gap))"#
    let mailbox = "(\(address)|\(name)*<\(address)>)\(gap)*"
    return "\(mailbox)|\(name)+:\(mailbox);\(gap)*"
  }()

  private static func uuid(version: ByteString, variant: ByteString) -> ByteString {
    "(?i)[0-9a-f]{8}-?[0-9a-f]{4}-?\(version)[0-9a-f]{3}-?\(variant)[0-9a-f]{3}-?[0-9a-f]{12}"
  }

  // MARK: Numbers

  /// Removes the leading zeros of each number in an address. Kubernetes accepts them in `ipv4` and `cidr`.
  package static func withoutLeadingZeros(_ text: ByteString) -> ByteString {
    let separators = ".:/".utf8
    var result: Bytes = []
    for byte in text.utf8 {
      if !separators.contains(byte), result.last == UInt8(ascii: "0"),
        result.dropLast().last.map(separators.contains) ?? true
      {
        result.removeLast()
      }
      result.append(byte)
    }
    return ByteString(decoding: result)
  }

  /// Checks the issuer's prefix, the length and the Luhn checksum.
  private static func isCardNumber(_ digits: Bytes) -> Bool {
    let issuers =
      #"^(4\d{12}(\d{3})?|(5[1-5]|35|65)\d{14}|6011\d{12}|3[47]\d{13}|3(0[0-5]|[68]\d)\d{11}"#
      + #"|(2131|1800)\d{11})$"#
    let sum = digits.reversed().enumerated().reduce(0) { sum, digit in
      let value = Int(digit.element - 0x30) * (1 + digit.offset % 2)
      return sum + value / 10 + value % 10
    }
    return sum % 10 == 0 && PatternCache.matches(issuers, ByteString(decoding: digits))
  }

  /// Checks an ISBN's length and check digit (ISO 2108). Dashes and whitespace are ignored.
  private static func isBookNumber(_ text: ByteString, length: Int) -> Bool {
    let characters: Bytes = text.utf8.filter { !"- \t\n\r\u{c}".utf8.contains($0) }
    guard characters.count == length else { return false }
    var sum = 0
    for (index, character) in characters.enumerated() {
      let isTen = length == 10 && index == 9 && character == UInt8(ascii: "X")
      guard isTen || isDigit(character) else { return false }
      sum += (isTen ? 10 : Int(character - 0x30)) * (length == 10 ? index + 1 : 1 + index % 2 * 2)
    }
    return sum % (length == 10 ? 11 : 10) == 0
  }
}
