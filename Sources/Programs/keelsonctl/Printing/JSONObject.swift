internal import Glibc
internal import KeelsonPrimitives

/// Builds one JSON object with its fields in the order in which they are added.
struct JSONObject {
  private(set) var fields: [String] = []

  /// The object on one line, without spaces.
  var text: String { "{" + fields.joined(separator: ",") + "}" }

  /// Adds a field whose value is JSON already.
  mutating func raw(_ name: String, _ json: String) {
    fields.append("\"\(name)\":\(json)")
  }

  /// Adds a number; a zero is left out unless `always`.
  mutating func number(_ name: String, _ value: some FixedWidthInteger, always: Bool = false) {
    if always || value != 0 { raw(name, String(value)) }
  }

  /// Adds a boolean; `false` is left out unless `always`.
  mutating func flag(_ name: String, _ value: Bool, always: Bool = false) {
    if always || value { raw(name, value ? "true" : "false") }
  }

  /// Adds a string; an empty one is left out unless `always`.
  mutating func string(_ name: String, _ value: String, always: Bool = false) {
    if always || !value.isEmpty { raw(name, Self.quoted(value)) }
  }

  /// Adds a list of JSON values; an empty one is left out.
  mutating func list(_ name: String, _ values: [String]) {
    if !values.isEmpty { raw(name, "[" + values.joined(separator: ",") + "]") }
  }

  /// Quotes a string, and escapes `<`, `>` and `&` as Go does.
  static func quoted(_ text: String) -> String {
    JSONText.quoted(text, escapesMarkup: true)
  }

  /// Applies Go's further escapes to JSON text. These characters only occur inside its strings.
  static func escapingMarkup(in json: String) -> String {
    // Long output is base64, which has none of them, and should not be walked here.
    if unsafe strpbrk(json, "<>&\u{2028}\u{2029}") == nil { return json }
    var result = ""
    for scalar in json.unicodeScalars {
      switch scalar {
      case "<", ">", "&", "\u{2028}", "\u{2029}":
        result += quoted(String(scalar)).dropFirst().dropLast()
      default: result.unicodeScalars.append(scalar)
      }
    }
    return result
  }
}
