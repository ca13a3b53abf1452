internal import KeelsonDocuments

extension MessageDecoder {
  /// Accumulates the occurrences of one field.
  enum Slot {
    case empty
    case single(Value)
    /// The ranges of a nested message that is not decoded yet. Protobuf merges repeated occurrences.
    case message(Range<Int>, and: [Range<Int>])
    case list([Value])
    case map([Value.Object.Member])

    /// The accumulated value; nil if there is none or it is not decoded yet. The last duplicate map key wins.
    var value: Value? {
      switch self {
      case .empty, .message: nil
      case .single(let value): value
      case .list(let elements): .array(elements)
      case .map(let members): .object(Value.Object(keepingLast: members))
      }
    }

    var count: Int {
      if case .list(let elements) = self { elements.count } else { 0 }
    }

    mutating func append(message range: Range<Int>) {
      guard case .message(let first, var rest) = self else {
        self = .message(range, and: [])
        return
      }
      self = .empty
      rest.append(range)
      self = .message(first, and: rest)
    }

    mutating func append(_ value: Value) {
      guard case .list(var elements) = self else {
        self = .list([value])
        return
      }
      self = .empty
      elements.append(value)
      self = .list(elements)
    }

    mutating func append(_ member: Value.Object.Member) {
      guard case .map(var members) = self else {
        self = .map([member])
        return
      }
      self = .empty
      members.append(member)
      self = .map(members)
    }
  }
}
