import KeelsonAPIMachinery
import KeelsonDocuments
import KeelsonPrimitives

extension SchemaGenerator {
  /// Draws a value of the schema's type. Most values are valid.
  mutating func value(for schema: Value) -> Value {
    var value = candidate(for: schema)
    if chance(4) { return value }
    let structural = StructuralSchema(schema)
    for _ in 0..<5 {
      let complete = structural.defaulted(value)
      if structural.errors(in: complete).isEmpty, structural.listErrors(in: complete).isEmpty {
        break
      }
      value = candidate(for: schema)
    }
    return value
  }

  /// Returns the value with one part drawn anew, removed, repeated, added or replaced by something unexpected.
  /// - Parameter harm: the percentage of changes that ignore the schema.
  mutating func changed(_ value: Value, of schema: Value, harm: Int) -> Value {
    if let members = value.object?.members, !members.isEmpty, chance(80) {
      let member = pick(members)
      if chance(10) { return value.with(member.name, nil) }
      let inner = schema[path: "properties", member.name] ?? schema["additionalProperties"]
      return value.with(member.name, changed(member.value, of: inner ?? .emptyObject, harm: harm))
    }
    if var elements = value.elements, !elements.isEmpty, chance(80) {
      let (index, items) = (number(0...elements.count - 1), schema["items"] ?? .emptyObject)
      switch number(0...5) {
      case 0: elements.append(elements[index])
      case 1: elements.reverse()
      case 2: elements.insert(self.value(for: items), at: index)
      default: elements[index] = changed(elements[index], of: items, harm: harm)
      }
      return .array(elements)
    }
    guard chance(harm) else { return self.value(for: schema) }
    if value.object != nil, chance(70) {
      return value.with(ByteString(pick(SampleValues.names)), pick(SampleValues.anything))
    }
    return chance(50) ? candidate(for: schema) : pick(SampleValues.anything)
  }

  private mutating func candidate(for schema: Value) -> Value {
    if schema["nullable"] == true, chance(20) { return .null }
    if let allowed = schema["enum"]?.elements, chance(80) { return pick(allowed) }
    if schema["x-kubernetes-int-or-string"] == true {
      return pick(SampleValues.strings + SampleValues.integers)
    }
    switch schema["type"]?.string {
    case "string":
      let format = SampleValues.formats.first {
        $0.name == (schema["format"]?.string).map(String.init)
      }
      return pick(format?.samples ?? SampleValues.strings)
    case "integer":
      // Kubernetes 1.34 does not check the range of `int32`, while later releases do.
      let isLarge = schema["format"] != "int32" && chance(5)
      return pick(isLarge ? SampleValues.largeIntegers : SampleValues.integers)
    case "number": return pick(SampleValues.integers + SampleValues.fractions)
    case "boolean": return .bool(chance(50))
    case "array":
      return .array((0..<number(0...3)).map { _ in value(for: schema["items"] ?? .emptyObject) })
    case "object": return object(for: schema)
    default: return pick(SampleValues.anything)
    }
  }

  private mutating func object(for schema: Value) -> Value {
    var object = Value.Object()
    for member in schema["properties"]?.object?.members ?? []
    where schema.list("required").contains(.string(member.name)) || chance(65) {
      object[member.name] = chance(3) ? .null : value(for: member.value)
    }
    if let values = schema["additionalProperties"] {
      for _ in 0..<number(0...3) {
        object[ByteString(pick(SampleValues.names))] = chance(10) ? .null : value(for: values)
      }
    }
    if schema["x-kubernetes-preserve-unknown-fields"] == true, chance(60) {
      object["free"] = pick(SampleValues.anything)
    }
    if schema["x-kubernetes-embedded-resource"] == true {
      object["apiVersion"] = chance(90) ? pick(["v1", "a.example/v1"]) : pick([nil, "", "a/b/c"])
      object["kind"] = chance(90) ? "Thing" : pick([nil, "", "A thing"])
      let samples = SampleValues.metadata
      if chance(80) { object["metadata"] = pick(chance(80) ? Array(samples.prefix(8)) : samples) }
    }
    return .object(object)
  }
}
