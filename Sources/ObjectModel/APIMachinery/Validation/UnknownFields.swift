public import KeelsonDocuments

extension Value {
  /// Returns the value without the fields that its type does not declare.
  public func pruningUnknownFields(of type: FieldType) -> Value {
    switch (type, self) {
    case (.structure(let type), .object(let object)):
      let contents = type.contents
      let members = object.members.compactMap { member -> Object.Member? in
        guard let fieldIndex = contents.fieldIndex(of: member.name) else {
          return contents.keepsUnknownFields ? member : nil
        }
        return Object.Member(
          member.name, member.value.pruningUnknownFields(of: contents.fields[fieldIndex].type))
      }
      guard let kept = Object(unordered: members) else { return self }
      return .object(kept)
    case (.list(let element), .array(let elements)):
      return .array(elements.map { $0.pruningUnknownFields(of: element) })
    case (.map(let value), .object(let object)):
      let members = object.members.map {
        Object.Member($0.name, $0.value.pruningUnknownFields(of: value))
      }
      return Object(unordered: members).map(Value.object) ?? self
    case (.either(let first, _), .object): return pruningUnknownFields(of: first)
    default: return self
    }
  }
}
