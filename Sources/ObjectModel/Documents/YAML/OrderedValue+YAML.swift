public import KeelsonPrimitives

extension OrderedValue {
  /// Parses the first YAML document of the input. The result is null if there is no document.
  public init(yaml bytes: Bytes, limits: DocumentLimits) throws(SyntaxError) {
    var duplicates: [ByteString] = []
    try self.init(yaml: bytes, limits: limits, duplicates: &duplicates)
  }

  /// Like `init(yaml:limits:)`. Of a duplicate key the last value counts, and kube-apiserver's message about it is
  /// appended to `duplicates`.
  public init(yaml bytes: Bytes, limits: DocumentLimits, duplicates: inout [ByteString])
    throws(SyntaxError)
  {
    // libyaml lacks some of JSON's escapes.
    if let json = try? OrderedValue(json: bytes, limits: limits) {
      self = json
      return
    }
    var reader = DocumentReader(lenientYAML: bytes, limits: limits)
    self = try reader.next().map { OrderedValue($0, &duplicates) } ?? .scalar(.null)
  }

  private static let duplicatesMax = 100

  private init(_ node: SourceNode, _ duplicates: inout [ByteString]) {
    switch node.content {
    case .scalar(let value): self = .scalar(value)
    case .array(let nodes): self = .array(nodes.map { OrderedValue($0, &duplicates) })
    case .object(let members):
      var unique: [Member] = []
      var indexes: [Bytes: Int] = [:]
      for member in members {
        let value = OrderedValue(member.node, &duplicates)
        guard let index = indexes[Bytes(member.name.utf8)] else {
          indexes[Bytes(member.name.utf8)] = unique.count
          unique.append(Member(member.name, value))
          continue
        }
        unique[index].value = value
        if duplicates.count < Self.duplicatesMax {
          duplicates.append(
            "line \(member.node.position.line): key \(Value.string(member.name).jsonText) already set in map"
          )
        }
      }
      self = .object(unique)
    }
  }
}
