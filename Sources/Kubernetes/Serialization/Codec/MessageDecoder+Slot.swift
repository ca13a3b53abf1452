internal import Documents

extension MessageDecoder {
  /// What has been read of a field.
  enum Slot {
    case empty
    case single(Value)
    /// Where a message lies that is yet to be read, and where it goes on.
    case message(Range<Int>, and: [Range<Int>])
    case list([Value])
    case map([Value.Object.Member])

    /// Of entries with one key, the last one counts.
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
