public import Primitives

extension OrderedValue {
  /// Reads the first YAML document of a text; null if there is none.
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
