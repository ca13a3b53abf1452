package import KeelsonAPIMachinery
internal import KeelsonAPITypes
package import KeelsonDocuments
internal import KeelsonPrimitives

extension RuleChecker {
  private static let podSpecType = PodSpec.schemaType.builtInIndex

  /// Applies the rules of a type to an object that the traversal skips.
  package mutating func check(_ value: Value?, as type: any ObjectView.Type) {
    if let value { check(value, .structure(type.schemaType)) }
  }

  package mutating func check(_ value: Value, _ type: FieldType) {
    switch (type, value) {
    case (.structure(let type), .object(let object)):
      guard let typeIndex = type.builtInIndex, let rules = self.rules[typeIndex],
        InjectedValue.find(object, typeIndex) == nil
      else { return }
      if unchangedPodSpec?.isCopy(of: object) == true, typeIndex == Self.podSpecType { return }
      check(value, object, type, rules)
    case (.list(let element), .array(let elements)):
      for (index, value) in elements.enumerated() {
        guard WorkBudget.spend(steps: 20) else { return }
        path.push(.element(index))
        check(value, element)
        path.pop()
      }
    case (.map(let element), .object(let object)):
      for member in object.members {
        path.push(.key(member.name))
        check(member.value, element)
        path.pop()
      }
    default: break
    }
  }

  private mutating func check(
    _ value: Value, _ object: Value.Object, _ type: SchemaType, _ rules: TypeRules
  ) {
    let present = type.contents.bits(of: object)
    if !rules.reportsChildrenFirst { checkFields(object, rules, present) }
    rules.crossField?.body(&self, value)
    var skipped: UInt64 = 0
    while let name = skippedFields.popLast() {
      skipped |= rules.children.first { $0.name == name }?.bit ?? 0
    }
    for index in rules.children.indices where present & ~skipped & rules.children[index].bit != 0 {
      let name = rules.children[index].name
      guard let member = object.value(of: name, rules.children[index].bit, among: present) else {
        continue
      }
      path.push(.field(name))
      check(member, rules.children[index].type)
      path.pop()
    }
    if rules.reportsChildrenFirst { checkFields(object, rules, present) }
  }

  /// Applies the single-field rules. `present` is the bit mask of the fields that the object has.
  private mutating func checkFields(
    _ object: Value.Object, _ rules: TypeRules, _ present: UInt64
  ) {
    for index in rules.fields.indices
    where present & rules.fields[index].bit != 0 || rules.fields[index].rejectsAbsence {
      let name = rules.fields[index].name
      let value =
        present & rules.fields[index].bit == 0
        ? nil : object.value(of: name, rules.fields[index].bit, among: present)
      check(value, rules.fields[index].rule, at: name)
    }
  }
}

extension Value.Object {
  /// Returns the value of a present field, given its bit and the mask of all present fields.
  @inline(__always)
  fileprivate func value(of name: ByteString, _ bit: UInt64, among present: UInt64) -> Value? {
    // Without unknown members, the member's index is the number of present fields before it.
    count == present.nonzeroBitCount
      ? members[(present & (bit &- 1)).nonzeroBitCount].value : self[name]
  }
}
