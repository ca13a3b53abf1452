public import KeelsonDocuments
public import KeelsonPrimitives

/// A field selector, such as `status.phase=Running,spec.nodeName!=n1`.
///
/// kube-apiserver supports only a few fields of each kind, but this type accepts any string, number or boolean field.
/// An absent field compares as the empty string.
public struct FieldSelector: Hashable, Sendable {
  private let terms: [FieldTerm]
  /// The field path of each term.
  public let paths: [[ByteString]]

  /// Parses the syntax of kubectl's `--field-selector`. In values, a backslash escapes `,`, `=` and `\`.
  public init(_ text: ByteString) throws(SelectionError) {
    terms = try FieldTerm.terms(text)
    paths = terms.map { $0.field.parts(separatedBy: ".") }
    for (term, path) in zip(terms, paths) where path.contains("") {
      throw SelectionError("\"\(term.field)\" is no field, such as status.phase")
    }
  }

  public func matches(_ object: Value) -> Bool {
    zip(terms, paths).allSatisfy { term, path in
      (Self.text(object, path) == term.value) == term.isEqual
    }
  }

  private static func text(_ object: Value, _ path: [ByteString]) -> ByteString {
    switch object.value(at: path) {
    case .string(let text)?: text
    case .bool(let boolValue)?: boolValue ? "true" : "false"
    case .integer(let number)?: ByteString(number)
    case .number(let number)?: NumberText.text(number)
    case .null?, .array?, .object?, nil: ""
    }
  }
}
