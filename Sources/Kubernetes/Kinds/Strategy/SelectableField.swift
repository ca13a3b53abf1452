/// A field that selectors may name.
///
/// An API server compares a few fields of each kind, no others. Source: the field selectors of each kind in
/// https://kubernetes.io/docs/concepts/overview/working-with-objects/field-selectors.
public struct SelectableField: Hashable, Sendable {
  /// Where it lies in the stored object; of several paths the first counts that has a text.
  public var paths: [[String]]
  /// What an object has that does not say it.
  public var missing = ""

  static func path(_ name: String) -> [String] { name.split(separator: ".").map(String.init) }
}

extension ResourceStrategy {
  /// Fields that are compared under their own names.
  func selectable(_ names: String...) -> [String: SelectableField] {
    Dictionary(
      uniqueKeysWithValues: names.map { ($0, SelectableField(paths: [SelectableField.path($0)])) })
  }
}
