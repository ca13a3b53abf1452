public import APIMachinery
internal import Documents

/// What stands behind the question mark of a request.
public struct QueryParameters: Hashable, Sendable {
  /// A name and its value.
  public struct Parameter: Hashable, Sendable {
    /// The name.
    public var name: String
    /// What it is set to; empty if nothing is said.
    public var value: String

    /// Puts a name and its value together.
    public init(_ name: String, _ value: String) {
      self.name = name
      self.value = value
    }
  }

  /// All pairs, in their order.
  public private(set) var all: [Parameter] = []

  /// Reads a query; what cannot be decoded is passed over, as other servers do.
  public init(_ query: String) {
    if query.isEmpty { return }
    for part in query.utf8.split(separator: UInt8(ascii: "&")) {
      if part.contains(UInt8(ascii: ";")) { continue }
      let end = part.firstIndex(of: UInt8(ascii: "=")) ?? part.endIndex
      let rest = part[end...].dropFirst()
      guard
        let name = try? PercentEncoding.decoded(Substring(part[..<end]), plusIsSpace: true),
        let value = try? PercentEncoding.decoded(Substring(rest), plusIsSpace: true)
      else { continue }
      all.append(Parameter(name, value))
    }
  }

  /// The value of a name, of several the first; nil if the query does not have it.
  public subscript(name: String) -> String? { all.first { $0.name == name }?.value }

  /// Whether something is asked for.
  /// - Returns: nil if the query does not have the name.
  public func flag(_ name: String) -> Bool? { self[name].map(Self.isTrue) }

  /// Anything but `0` and `false` asks for something, even nothing behind the name.
  static func isTrue(_ value: String) -> Bool { value != "0" && value.lowercased() != "false" }

  /// What a selector asks of fields; nothing if it cannot be read, which is refused later.
  public var selectedFields: [FieldTerm] {
    self["fieldSelector"].flatMap { try? FieldTerm.terms($0) } ?? []
  }

  /// The only object that a selector leaves, by its name; empty if it leaves several.
  var selectedName: String { Self.name(selectedBy: selectedFields) }

  public static func name(selectedBy terms: [FieldTerm]) -> String {
    let name = terms.first { $0.field == "metadata.name" && $0.isEqual }?.value ?? ""
    let isInPath = !name.utf8.contains { $0 == UInt8(ascii: "/") || $0 == UInt8(ascii: "%") }
    return isInPath ? name : ""
  }

  /// A whole number; nil if the query does not have the name.
  func number(_ name: String) throws(APIError) -> Int64? {
    guard let text = self[name] else { return nil }
    return try Self.number(text)
  }

  static func number(_ text: String) throws(APIError) -> Int64 {
    if let number = Int64(text) { return number }
    throw .badRequest(GoText.errorMessage(number: text, "ParseInt"))
  }
}
