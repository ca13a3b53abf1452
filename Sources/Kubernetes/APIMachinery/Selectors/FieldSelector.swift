public import Documents

/// Which objects are meant, by the values of fields: `status.phase=Running,spec.nodeName!=n1`.
///
/// An API server compares a few fields of each kind; here any field may be named that holds a text, a
/// number or a truth value. A field that an object does not have compares as the empty text.
public struct FieldSelector: Hashable, Sendable {
  /// All must be fulfilled.
  private let terms: [FieldTerm]
  /// The fields that are compared, as paths of names.
  public let paths: [[String]]

  /// Parses a selector as kubectl's `--field-selector` takes it: in values, `\,`, `\=` and `\\` stand for the
  /// character itself.
  public init(_ text: String) throws(SelectionError) {
    terms = try FieldTerm.terms(text)
    paths = terms.map { term in
      term.field.split(separator: ".", omittingEmptySubsequences: false).map(String.init)
    }
    for (term, path) in zip(terms, paths) where path.contains("") {
      throw SelectionError("\"\(term.field)\" is no field, such as status.phase")
    }
  }

  /// Whether an object's fields fulfil all that is asked.
  public func matches(_ object: Value) -> Bool {
    zip(terms, paths).allSatisfy { term, path in
      isSame(Self.text(object, path), term.value) == term.isEqual
    }
  }

  private static func text(_ object: Value, _ path: [String]) -> String {
    var value: Value? = object
    for name in path { value = value?[name] }
    return switch value {
    case .string(let text)?: text
    case .bool(let boolValue)?: boolValue ? "true" : "false"
    case .integer(let number)?: String(number)
    case .number(let number)?: NumberText.text(number)
    case .null?, .array?, .object?, nil: ""
    }
  }
}
