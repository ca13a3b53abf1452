public import KeelsonAPIMachinery
internal import KeelsonCEL
internal import KeelsonDocuments
public import KeelsonPrimitives

public struct QueryParameters: Hashable, Sendable {
  public struct Parameter: Hashable, Sendable {
    public var name: ByteString
    public var value: ByteString

    public init(_ name: ByteString, _ value: ByteString) {
      self.name = name
      self.value = value
    }
  }

  public private(set) var all: [Parameter] = []

  /// Parses a query string, and skips parameters that cannot be decoded.
  public init(_ query: ByteString) {
    if query.isEmpty { return }
    for part in query.utf8.split(separator: UInt8(ascii: "&")) {
      if part.contains(UInt8(ascii: ";")) { continue }
      let end = part.firstIndex(of: UInt8(ascii: "=")) ?? part.endIndex
      let rest = part[end...].dropFirst()
      guard
        let name = try? PercentEncoding.decoded(ByteSubstring(part[..<end]), plusIsSpace: true),
        let value = try? PercentEncoding.decoded(ByteSubstring(rest), plusIsSpace: true)
      else { continue }
      all.append(Parameter(name, value))
    }
  }

  /// The first value of a parameter.
  public subscript(name: ByteString) -> ByteString? { all.first { $0.name == name }?.value }

  /// Returns a boolean parameter; nil if it is absent.
  public func flag(_ name: ByteString) -> Bool? { self[name].map(Self.isTrue) }

  /// Parses a boolean parameter. Every value except `0` and `false` is true, including the empty string.
  static func isTrue(_ value: ByteString) -> Bool { value != "0" && value.lowercased() != "false" }

  /// The terms of `fieldSelector`; empty if it is invalid, which is rejected later.
  public var selectedFields: [FieldTerm] {
    self["fieldSelector"].flatMap { try? FieldTerm.terms($0) } ?? []
  }

  /// The name that `fieldSelector` requires in `metadata.name`; empty if it requires none.
  var selectedName: ByteString { Self.name(selectedBy: selectedFields) }

  public static func name(selectedBy terms: [FieldTerm]) -> ByteString {
    let name = terms.first { $0.field == "metadata.name" && $0.isEqual }?.value ?? ""
    let isInPath = !name.utf8.contains { $0 == UInt8(ascii: "/") || $0 == UInt8(ascii: "%") }
    return isInPath ? name : ""
  }

  /// Rejects a malformed `timeout`. Clients enforce it themselves.
  public func checkTimeout() throws(APIError) {
    guard let text = self["timeout"], !text.isEmpty, GoDuration.nanoseconds(text) == nil else {
      return
    }
    throw .badRequest(
      "invalid timeout specified in the request URL - time: invalid duration \(GoText.quoted(text))"
    )
  }

  /// How long the client waits for the response; nil if it sets no limit.
  package var timeout: Duration? {
    guard let nanoseconds = self["timeout"].flatMap(GoDuration.nanoseconds(_:)), nanoseconds > 0
    else {
      return nil
    }
    return .nanoseconds(nanoseconds)
  }

  /// Parses an integer parameter; nil if it is absent.
  package func number(_ name: ByteString) throws(APIError) -> Int64? {
    guard let text = self[name] else { return nil }
    return try Self.number(text)
  }

  static func number(_ text: ByteString) throws(APIError) -> Int64 {
    if let number = Int64(text) { return number }
    throw .badRequest(GoText.errorMessage(number: text, "ParseInt"))
  }
}
