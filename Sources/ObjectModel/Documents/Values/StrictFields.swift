package import KeelsonPrimitives

/// Reads a map in a configuration file. Unknown fields are rejected, because a typo would silently disable a setting.
package struct StrictFields {
  private let node: SourceNode

  /// `title` names the map in error messages, and `known` lists its allowed fields.
  package init(_ node: SourceNode, _ title: ByteString, _ known: [ByteString]) throws(SyntaxError) {
    self.node = node
    guard let members = node.members else {
      throw SyntaxError(node.position, "\(title) is a map, not \(node.kindName)")
    }
    for member in members where !known.contains(member.name) {
      throw SyntaxError(
        member.position,
        "\(title) has no field \(member.name); it may have \(known.joined(separator: ", "))")
    }
  }

  package func nodes(_ name: ByteString) throws(SyntaxError) -> [SourceNode] {
    guard let list = node[name], !list.isNull else { return [] }
    if let elements = list.elements { return elements }
    throw SyntaxError(list.position, "\(name) is a list, not \(list.kindName)")
  }

  package func strings(_ name: ByteString) throws(SyntaxError) -> [ByteString] {
    var strings: [ByteString] = []
    for element in try nodes(name) {
      guard let text = element.string else {
        throw SyntaxError(element.position, "\(name) must contain strings, not \(element.kindName)")
      }
      strings.append(text)
    }
    return strings
  }

  package func boolValue(_ name: ByteString) throws(SyntaxError) -> Bool? {
    guard let found = node[name], !found.isNull else { return nil }
    if let boolValue = found.value.boolValue { return boolValue }
    throw SyntaxError(found.position, "\(name) is true or false, not \(found.kindName)")
  }

  package func choices<Choice: RawRepresentable<ByteString> & CaseIterable>(
    _ name: ByteString, of type: Choice.Type
  ) throws(SyntaxError) -> [Choice] {
    var choices: [Choice] = []
    for element in try nodes(name) {
      guard let choice = element.string.flatMap(Choice.init(rawValue:)) else {
        let known = type.allCases.map(\.rawValue).joined(separator: ", ")
        throw SyntaxError(element.position, "\(name) may have \(known)")
      }
      choices.append(choice)
    }
    return choices
  }
}
