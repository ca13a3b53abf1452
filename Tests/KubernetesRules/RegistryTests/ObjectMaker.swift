import KeelsonPrimitives

@testable import KeelsonAPIMachinery
@testable import KeelsonDocuments

/// Generates objects with most of the fields that their kinds have.
struct ObjectMaker {
  private static let texts = ["", "a", "a/b", "<&>", "\"", "\u{e9}", "x.y"]
  var state: UInt64

  /// A number below a bound, the same in every run.
  private mutating func number(below bound: Int) -> Int {
    state = state &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
    return Int(state >> 33) % bound
  }

  private mutating func chance(_ part: Int) -> Bool { number(below: part) == 0 }

  mutating func object(_ type: SchemaType, depth: Int = 0) -> Value {
    var object = Value.Object()
    for field in type.fields where !chance(2 + depth) || depth == 0 {
      if field.name == "managedFields" { continue }
      object[field.name] = value(field.type, depth + 1)
    }
    if let kind = type.kind {
      object["apiVersion"] = .string(kind.apiVersion)
      object["kind"] = .string(kind.kind)
    }
    return .object(object)
  }

  private static let oddValues: [Value] = [
    .null, "", "1500m", "2030-01-01T00:00:00+01:00", 0, 5, .number(1.5), true, false, .emptyObject,
    .array([]), .array([.null]), .object(["a": .null]),
  ]

  /// Returns the value with one part removed or replaced, possibly by a value of the wrong type.
  mutating func changed(_ value: Value, depth: Int = 0) -> Value {
    if depth == 0 || !chance(6) {
      switch value {
      case .object(var object) where !object.isEmpty:
        let member = object.members[number(below: object.count)]
        object[member.name] = chance(12) ? nil : changed(member.value, depth: depth + 1)
        return .object(object)
      case .array(var elements) where !elements.isEmpty:
        let place = number(below: elements.count)
        elements[place] = changed(elements[place], depth: depth + 1)
        return .array(elements)
      default: break
      }
    }
    return Self.oddValues[number(below: Self.oddValues.count)]
  }

  private mutating func value(_ type: FieldType, _ depth: Int) -> Value? {
    switch type {
    case .string, .intOrString:
      return .string(
        Self.texts[number(below: Self.texts.count)])
    case .bytes: return "YQ=="
    case .boolean: return .bool(chance(2))
    case .int32, .int64, .double: return .integer(Int64(number(below: 3)))
    case .quantity: return "1"
    case .time, .microTime: return "2030-01-01T00:00:00Z"
    case .any: return .object(["a": 1])
    case .structure(let structure): return depth > 7 ? nil : object(structure, depth: depth)
    case .list(let element):
      return .array(
        (0..<number(below: 4)).compactMap { _ in value(element, depth) })
    case .map(let element):
      var object = Value.Object()
      for name in ["a", "\u{1f}b", "c\\", "<d>"] where !chance(3) {
        object[name] = value(element, depth)
      }
      return .object(object)
    case .either(let first, let second): return value(chance(2) ? first : second, depth)
    }
  }
}
