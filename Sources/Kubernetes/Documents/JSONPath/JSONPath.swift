public import Primitives

/// A template in kubectl's dialect of JSONPath: `{range .items[*]}{.metadata.name}{"\n"}{end}`.
///
/// Members that are missing find nothing; members of objects come in the order of their names, where kubectl
/// has none.
public struct JSONPath: Hashable, Sendable {
  private let nodes: [JSONPathNode]
  private let text: String

  /// Parses a template: text, and paths in braces.
  public init(_ text: String) throws(SelectionError) {
    var parser = JSONPathParser(text)
    do throws(SelectionError) {
      nodes = try parser.template()
    } catch {
      throw SelectionError("error parsing jsonpath \(text), \(error.message)")
    }
    self.text = text
  }

  /// Parses a path as `--sort-by` and columns take it: `.metadata.name`, with or without the dot and the braces.
  public init(relaxed text: String) throws(SelectionError) {
    var path = Substring(text)
    if path.hasPrefix("{"), path.hasSuffix("}"), path.count >= 2 {
      path = path.dropFirst().dropLast()
    }
    if path.hasPrefix(".") { path = path.dropFirst() }
    guard !path.isEmpty, !path.contains("{"), !path.contains("}") else {
      throw SelectionError(
        "unexpected path string, expected a 'name1.name2' or '.name1.name2' or '{name1.name2}' or "
          + "'{.name1.name2}'")
    }
    try self.init("{." + path + "}")
  }

  /// What the template makes of a value. Cost: what it finds; at most 16 million steps.
  public func render(_ value: Value) throws(SelectionError) -> Bytes {
    var bytes: Bytes = []
    for results in try find(value) {
      for (index, result) in results.enumerated() {
        if index > 0 { bytes.append(UInt8(ascii: " ")) }
        switch result {
        case .array, .object, .null: bytes += result.json
        default: bytes += GoText.text(result).utf8
        }
      }
    }
    return bytes
  }

  /// What the template finds, as indented JSON: for each of its parts, the values in a list.
  public func renderJSON(_ value: Value) throws(SelectionError) -> Bytes {
    var bytes: Bytes = []
    for results in try find(value) { bytes += Value.array(results).indentedJSON + [0x0a] }
    return bytes
  }

  /// What each part of the template finds.
  public func find(_ value: Value) throws(SelectionError) -> [[Value]] {
    var evaluation = JSONPathEvaluation()
    do throws(SelectionError) {
      return try evaluation.find(nodes, in: value)
    } catch {
      throw SelectionError("error executing jsonpath \"\(text)\": \(error.message)")
    }
  }
}
