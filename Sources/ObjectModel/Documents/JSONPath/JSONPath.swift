public import KeelsonPrimitives

/// A template in kubectl's dialect of JSONPath: `{range .items[*]}{.metadata.name}{"\n"}{end}`.
///
/// A missing key yields no result. Object members are visited in sorted order, whereas kubectl's order is unspecified.
public struct JSONPath: Hashable, Sendable {
  private let nodes: [JSONPathNode]
  private let text: ByteString

  /// Parses a template, which is literal text with expressions in braces.
  public init(_ text: ByteString) throws(SelectionError) {
    var parser = JSONPathParser(text)
    do throws(SelectionError) {
      nodes = try parser.template()
    } catch {
      throw SelectionError("error parsing jsonpath \(text), \(error.message)")
    }
    self.text = text
  }

  /// Parses a path in the relaxed syntax of `--sort-by` and custom columns, where the braces and the leading dot are
  /// optional.
  public init(relaxed text: ByteString) throws(SelectionError) {
    var path = ByteSubstring(text)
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

  /// The member names with which a single expression starts. It reads nothing outside the value at that path.
  package var leadingNames: [ByteString] {
    guard nodes.count == 1, case .list(let steps) = nodes[0] else { return [] }
    var names: [ByteString] = []
    for step in steps {
      guard case .field(let name) = step, !name.isEmpty else { break }
      names.append(name)
    }
    return names
  }

  /// Renders the template for a value.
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

  /// Renders the results as indented JSON, with one array for each node of the template.
  public func renderJSON(_ value: Value) throws(SelectionError) -> Bytes {
    var bytes: Bytes = []
    for results in try find(value) { bytes += Value.array(results).indentedJSON + [0x0a] }
    return bytes
  }

  /// Returns the results of each node of the template.
  public func find(_ value: Value) throws(SelectionError) -> [[Value]] {
    do throws(SelectionError) {
      let failure = { (limit: WorkBudget.Limit) in SelectionError("the path \(limit.predicate)") }
      return try WorkBudget.run(or: failure) { () throws(SelectionError) in
        try JSONPathEvaluation().find(nodes, in: value)
      }
    } catch {
      throw SelectionError("error executing jsonpath \"\(text)\": \(error.message)")
    }
  }
}
