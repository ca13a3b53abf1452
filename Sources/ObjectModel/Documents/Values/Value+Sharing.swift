extension Value {
  /// Returns an equal value whose unchanged parts use the storage of `old`. Later steps recognize those parts without
  /// reading them.
  package func sharingStorage(with old: Value) -> Value {
    switch (self, old) {
    case (.object(var object), .object(let former)):
      for index in object.members.indices {
        guard let before = former[counterpartOf: object.members[index]] else { continue }
        let own = object.members[index].value
        object.setValue(own == before ? before : own.sharingStorage(with: before), at: index)
      }
      return .object(object)
    case (.array(var elements), .array(let former)):
      for (index, before) in zip(elements.indices, former) {
        let own = elements[index]
        elements[index] = own == before ? before : own.sharingStorage(with: before)
      }
      return .array(elements)
    default: return self
    }
  }

  /// Returns whether two values are known to be equal without reading any members or elements.
  package func isCopy(of other: Value) -> Bool {
    switch (self, other) {
    case (.object(let own), .object(let other)): own.isCopy(of: other)
    case (.array(let own), .array(let other)): own.isCopy(of: other)
    default: self == other
    }
  }
}

extension Value.Object {
  /// The value of the member with the same name.
  package subscript(counterpartOf member: Member) -> Value? { value(member.key, member.name) }
}
