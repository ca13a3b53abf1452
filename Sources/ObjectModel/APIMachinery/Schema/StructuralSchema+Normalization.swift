public import KeelsonDocuments
internal import KeelsonPrimitives

// The private functions return nil for an unchanged value, which is the usual case and allocates nothing.
extension StructuralSchema {
  /// Removes unknown fields, and the null members that are neither nullable nor have a default.
  /// - Parameter unknown: receives the path of each unknown field.
  public func pruned(_ value: Value, unknown: (FieldPath) -> Void = { _ in }) -> Value {
    if unknownFields == .preservedBelow { return value }
    // Most values lose nothing, so paths are tracked only in a second pass.
    var path: FieldPath?
    guard let result = pruned(value, .pruned, at: &path, { _ in }) else { return value }
    path = FieldPath()
    _ = pruned(value, .pruned, at: &path, unknown)
    return result
  }

  /// Applies the defaults to absent members and to nulls that are not nullable, also inside other defaults.
  /// Defaults multiply in lists and inside each other, so those beyond the budget are omitted.
  public func defaulted(_ value: Value) -> Value { withDefaults(value) ?? value }

  /// Returns a pruned value with the declared members that were null in `original`, outside metadata.
  package func restoringNulls(of original: Value, in value: Value) -> Value {
    withNulls(of: original, in: value) ?? value
  }

  private func withNulls(of original: Value, in value: Value) -> Value? {
    if original.isCopy(of: value) { return nil }
    if let elements = value.elements, let former = original.elements, former.count == elements.count
    {
      return Self.changed(elements) { items?.withNulls(of: former[$0], in: $1) }
    }
    guard let object = value.object else { return nil }
    var restored: [Value.Object.Member] = []
    for member in original.object?.members ?? [] where !(isResource && member.name == "metadata") {
      guard let schema = child(member)?.schema else { continue }
      if let kept = object[member.name] {
        guard let new = schema.withNulls(of: member.value, in: kept) else { continue }
        restored.append(.init(member.name, new))
      } else if member.value.isNull {
        restored.append(member)
      }
    }
    return restored.isEmpty ? nil : .object(Value.Object(keepingLast: object.members + restored))
  }

  /// Returns the value with each embedded resource replaced by the result of `change`.
  public func mapEmbeddedResources(
    in value: Value, _ change: (Value, FieldPath) -> Value
  ) -> Value {
    var path = FieldPath()
    return mapEmbeddedResources(in: value, at: &path, change) ?? value
  }

  /// Returns how unknown fields are treated in this node, given the treatment that its parent passes down.
  func unknownFields(below parent: UnknownFields) -> UnknownFields {
    parent == .preservedBelow || unknownFields == .pruned ? parent : unknownFields
  }

  private func pruned(
    _ value: Value, _ parent: UnknownFields, at path: inout FieldPath?,
    _ unknown: (FieldPath) -> Void
  ) -> Value? {
    let own = unknownFields(below: parent)
    switch value {
    case .array(let elements):
      return Self.changed(elements) { index, element in
        path?.push(.element(index))
        defer { path?.pop() }
        return (items ?? Self.unspecified).pruned(element, own, at: &path, unknown)
      }
    case .object(let object):
      var members = ChangedMembers(of: object)
      for index in object.members.indices {
        var member: Value.Object.Member { object.members[index] }
        let isImplied = isResource && ["apiVersion", "kind", "metadata"].contains(member.name)
        let inner: UnknownFields = isImplied || own == .preservedBelow ? .preservedBelow : .pruned
        let schema = property(member.key, named: member.name) ?? additionalProperties
        path?.push(.field(member.name))
        defer { path?.pop() }
        if schema == nil, own == .pruned, !isImplied {
          path.map(unknown)
          members.drop(index)
        } else if let schema, member.value.isNull, !schema.isNullable, schema.defaultValue == nil {
          members.drop(index)
        } else if let new = schema?.pruned(member.value, inner, at: &path, unknown) {
          members.replace(index, with: .init(member.name, new))
        } else {
          members.keep(index)
        }
      }
      return members.take().map(Value.object)
    default: return nil
    }
  }

  /// Returns the value that replaces an absent one. It is pruned, because earlier releases accepted unknown fields in defaults.
  private func completeDefault() -> Value? {
    guard let defaultValue, WorkBudget.spend(steps: 50, bytes: defaultBytes) else { return nil }
    let value = pruned(defaultValue)
    return withDefaults(value) ?? value
  }

  private func withDefaults(_ value: Value) -> Value? {
    if value.isNull { return isNullable ? nil : completeDefault() }
    guard hasDefaults, WorkBudget.spend(steps: 1 + properties.count / 2) else { return nil }
    if let elements = value.elements {
      return Self.changed(elements) { items?.withDefaults($1) }
    }
    guard let object = value.object else { return nil }
    var result = Self.changed(object) { child($0)?.schema.withDefaults($0.value) }
    for property in properties
    where property.schema.defaultValue != nil && object[property.name] == nil {
      if result == nil { result = object }
      guard WorkBudget.spend(steps: object.count / 4, bytes: property.name.utf8.count + 4) else {
        break
      }
      result?[property.name] = property.schema.completeDefault()
    }
    return result.map(Value.object)
  }

  private func mapEmbeddedResources(
    in value: Value, at path: inout FieldPath, _ change: (Value, FieldPath) -> Value
  ) -> Value? {
    guard hasEmbeddedResources else { return nil }
    if let elements = value.elements {
      return Self.changed(elements) { index, element in
        path.push(.element(index))
        defer { path.pop() }
        return items?.mapEmbeddedResources(in: element, at: &path, change)
      }
    }
    guard let object = value.object else { return nil }
    let inner = Self.changed(object) { member in
      guard let (schema, step) = child(member) else { return nil }
      path.push(step)
      defer { path.pop() }
      return schema.mapEmbeddedResources(in: member.value, at: &path, change)
    }.map(Value.object)
    return isEmbeddedResource ? change(inner ?? value, path) : inner
  }

  private static func changed(_ elements: [Value], _ change: (Int, Value) -> Value?) -> Value? {
    var result: [Value]?
    for (index, element) in elements.enumerated() {
      guard let new = change(index, element) else { continue }
      if result == nil { result = elements }
      result?[index] = new
    }
    return result.map(Value.array)
  }

  private static func changed(
    _ object: Value.Object, _ change: (Value.Object.Member) -> Value?
  ) -> Value.Object? {
    var result: Value.Object?
    for (index, member) in object.members.enumerated() {
      guard let new = change(member) else { continue }
      if result == nil { result = object }
      result?.setValue(new, at: index)
    }
    return result
  }
}
