public import KeelsonDocuments
public import KeelsonPrimitives

extension ByteString: Codable {
  public init(from decoder: any Decoder) throws { self.init(try String(from: decoder)) }

  public func encode(to encoder: any Encoder) throws { try String(self).encode(to: encoder) }
}

extension Value: Codable {
  public init(from decoder: any Decoder) throws {
    let container = try decoder.singleValueContainer()
    if container.decodeNil() {
      self = .null
    } else if let text = try? container.decode(ByteString.self) {
      self = .string(text)
    } else if let flag = try? container.decode(Bool.self) {
      self = .bool(flag)
    } else if let number = try? container.decode(Int64.self) {
      self = .integer(number)
    } else if let number = try? Self.canonical(container.decode(Double.self)) {
      self = number
    } else if let elements = try? container.decode([Value].self) {
      self = .array(elements)
    } else {
      let members = try container.decode([String: Value].self)
      self = .object(Object(keepingLast: members.map { .init(ByteString($0), $1) }))
    }
  }

  public func encode(to encoder: any Encoder) throws {
    var container = encoder.singleValueContainer()
    switch self {
    case .null: try container.encodeNil()
    case .bool(let flag): try container.encode(flag)
    case .integer(let number): try container.encode(number)
    case .number(let number): try container.encode(number)
    case .string(let text): try container.encode(text)
    case .array(let elements): try container.encode(elements)
    case .object(let object):
      try container.encode(Dictionary(object.members.map { (String($0.name), $0.value) }) { $1 })
    }
  }
}
