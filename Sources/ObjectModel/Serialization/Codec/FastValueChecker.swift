public import KeelsonAPIMachinery
public import KeelsonDocuments
internal import KeelsonPrimitives

extension Value {
  /// Checks a parsed object against a built-in type on the fast path, and drops null fields. Returns nil if a field is
  /// unknown or not in its usual form, and the caller must then use the general decoder.
  public func read(fastPath type: SchemaType) -> Value? {
    guard let fieldIndex = type.builtInIndex, case .object(let object) = self else { return nil }
    do throws(FastValueChecker.NeedsSlowPath) {
      return try FastValueChecker().changed(object, fieldIndex).map(Value.object) ?? self
    } catch { return nil }
  }
}

/// Checks parsed values against the types of their fields.
private struct FastValueChecker {
  /// Thrown for a value that needs the general decoder. The value is not necessarily invalid.
  struct NeedsSlowPath: Error {}

  private let types = KubernetesSchema.shared.types
  private let forms = FlatFieldTypes.kubernetes

  /// Returns the object without null fields, or nil if it is unchanged.
  /// - Parameter type: the index of the object's type in the schema.
  func changed(_ object: Value.Object, _ type: Int) throws(NeedsSlowPath) -> Value.Object? {
    let fields = types[type]
    let start = Int(forms.starts[type])
    var members = ChangedMembers(of: object)
    var next = 0
    for index in object.members.indices {
      guard let fieldIndex = fields.fieldIndex(of: object.members, at: index, from: &next) else {
        throw NeedsSlowPath()
      }
      if object.members[index].value.isNull {
        members.drop(index)
      } else if let value = try changed(object.members[index].value, forms.all[start + fieldIndex])
      {
        members.replace(index, with: object.members[index].with(value, at: fieldIndex))
      } else {
        members.keep(index)
      }
    }
    return members.take()
  }

  private func changed(_ value: Value, _ form: FlatFieldType) throws(NeedsSlowPath) -> Value? {
    switch (form.kind, value) {
    case (.any, _), (.string, .string), (.boolean, .bool), (.int64, .integer),
      (.double, .integer), (.double, .number), (.intOrString, .string), (.quantity, .integer),
      (.quantity, .number):
      return nil
    case (.int32, .integer(let number)), (.intOrString, .integer(let number)):
      return try unchanged(Int32(exactly: number) != nil)
    case (.quantity, .string(let text)): return try unchanged(Quantity(text) != nil)
    case (.bytes, .string(let text)):
      return try unchanged(Base64.firstInvalidOffset(in: text) == nil)
    case (.time, .string(let text)), (.microTime, .string(let text)):
      return try unchanged(Timestamp.isPlain(text, hasMicroseconds: form.kind == .microTime))
    case (.structure, .object(let object)):
      return try changed(object, Int(form.inner)).map(Value.object)
    case (.list, .array(let elements)): return try changed(elements, forms.all[Int(form.inner)])
    case (.map, .object(let object)): return try changed(map: object, forms.all[Int(form.inner)])
    default: throw NeedsSlowPath()
    }
  }

  private func unchanged(_ isPlain: Bool) throws(NeedsSlowPath) -> Value? {
    if isPlain { return nil }
    throw NeedsSlowPath()
  }

  private func changed(
    _ elements: [Value], _ element: FlatFieldType
  ) throws(NeedsSlowPath) -> Value? {
    var result: [Value]?
    for index in elements.indices {
      guard let value = try changed(elements[index], element) else { continue }
      if result == nil { result = elements }
      result?[index] = value
    }
    return result.map(Value.array)
  }

  private func changed(
    map object: Value.Object, _ element: FlatFieldType
  ) throws(NeedsSlowPath) -> Value? {
    var members = ChangedMembers(of: object)
    for index in object.members.indices {
      if let value = try changed(object.members[index].value, element) {
        members.replace(index, with: .init(object.members[index].name, value))
      } else {
        members.keep(index)
      }
    }
    return members.take().map(Value.object)
  }
}
