public import Primitives

extension OrderedValue {
  /// Parses the first YAML document of the input. The result is null if there is no document.
  public init(yaml bytes: Bytes, limits: DocumentLimits) throws(SyntaxError) {
    var reader = DocumentReader(bytes, limits: limits)
    guard let node = try reader.next() else {
      self = .scalar(.null)
      return
    }
    self.init(node)
  }

  private init(_ node: Node) {
    switch node.content {
    case .scalar(let value): self = .scalar(value)
    case .array(let nodes): self = .array(nodes.map(OrderedValue.init))
    case .object(let members):
      self = .object(members.map { Member($0.name, OrderedValue($0.node)) })
    }
  }
}
