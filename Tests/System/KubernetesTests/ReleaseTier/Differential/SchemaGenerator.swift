import KeelsonAPIMachinery
import KeelsonDocuments
import KeelsonPrimitives
import KeelsonProcessHarness

/// Draws structural schemas with all keywords, and changes them. A few are invalid, and kube-apiserver rejects these.
struct SchemaGenerator {
  var random: SeededGenerator

  mutating func chance(_ percent: Int) -> Bool { Int.random(in: 0..<100, using: &random) < percent }

  mutating func number(_ range: ClosedRange<Int>) -> Int { Int.random(in: range, using: &random) }

  mutating func pick<Element>(_ elements: [Element]) -> Element {
    elements[number(0...elements.count - 1)]
  }

  /// Returns the schema of whole objects, with a `spec` and a `status` that the `scale` subresource can refer to.
  mutating func root() -> Value {
    var properties = Value.Object()
    for name in ["spec", "status"] {
      let part = structure(depth: name == "spec" ? 2 : 1, count: name == "spec" ? 4...6 : 1...3)
        .with(path: ["properties", "replicas"], .object(["type": "integer"]))
      properties[ByteString(name)] = withDefault(constrained(part))
    }
    if chance(30) { properties["extra"] = schema(depth: 1) }
    if chance(10) {
      let name: Value = .object(["type": "string", "pattern": "[0-2]$"])
      properties["metadata"] = .object(["type": "object", "properties": .object(["name": name])])
    }
    var root: Value.Object = ["type": "object", "properties": .object(properties)]
    if chance(15) { root["x-kubernetes-preserve-unknown-fields"] = true }
    if chance(20) { root["required"] = .array(["spec"]) }
    return .object(root)
  }

  /// Returns the schema with one node tightened, loosened, extended, reduced or replaced.
  mutating func changed(_ schema: Value, depth: Int = 0) -> Value {
    let names = (schema["properties"]?.object?.members ?? []).map(\.name)
      .filter { $0 != "metadata" }
    var paths = names.map { ["properties", $0] }
    paths += ["items", "additionalProperties"].filter { schema[$0]?.object != nil }.map { [$0] }
    if !paths.isEmpty, depth == 0 || chance(65) {
      let path = pick(paths)
      let inner = changed(schema.value(at: path) ?? .null, depth: depth + 1)
      return schema.with(path: path[...], inner).with("default", nil)
    }
    switch number(0...9) {
    case 0...1 where !names.isEmpty: return schema.with(path: ["properties", pick(names)], nil)
    case 2...3 where !names.isEmpty:
      let added = withDefault(self.schema(depth: 1), percent: 80)
      return schema.with(path: ["properties", ByteString(pick(SampleValues.names))], added)
    case 4 where depth > 1: return self.schema(depth: 1)
    case 5: return withDefault(schema.with("nullable", .bool(schema["nullable"] != true)))
    case 6 where schema["type"] == "array":
      return schema.with("x-kubernetes-list-type", "set").with("x-kubernetes-list-map-keys", nil)
    default: return withDefault(constrained(schema, percent: 50))
    }
  }

  private mutating func schema(depth: Int) -> Value {
    var schema: Value
    switch number(depth == 0 ? 0...9 : 0...20) {
    case 0...1: schema = .object(["type": "string"])
    case 2...4:
      schema = .object([
        "type": "string", "format": .string(ByteString(pick(SampleValues.formats).name)),
      ])
    case 5:
      schema = .object(["type": "integer", "format": pick(["int32", "int64", "unknown"])])
    case 6: schema = .object(["type": pick(["integer", "boolean"])])
    case 7: schema = .object(["type": "number"])
    case 8:
      schema = .object(["x-kubernetes-int-or-string": true])
      let types: [Value] = [.object(["type": "integer"]), .object(["type": "string"])]
      if chance(50) { return schema.with("anyOf", .array(types)) }
    case 9:
      schema = Value.object(["x-kubernetes-preserve-unknown-fields": true])
        .with("type", chance(50) ? "object" : nil)
    case 10...12: schema = structure(depth: depth - 1)
    case 13...14:
      let values = chance(15) ? true : self.schema(depth: depth - 1)
      schema = .object(["type": "object", "additionalProperties": values])
    case 15...19: schema = list(depth: depth - 1)
    default:
      schema = structure(depth: 0).with("x-kubernetes-embedded-resource", true)
        .with(path: ["properties", "kind"], nil)
    }
    if chance(15) { schema = schema.with("nullable", true) }
    return withDefault(constrained(schema))
  }

  private mutating func structure(depth: Int, count: ClosedRange<Int> = 1...3) -> Value {
    var properties = Value.Object()
    for _ in 0..<number(count) {
      properties[ByteString(pick(SampleValues.names))] = schema(depth: depth)
    }
    var schema: Value.Object = ["type": "object", "properties": .object(properties)]
    if chance(15) { schema["x-kubernetes-preserve-unknown-fields"] = true }
    if chance(10) { schema["x-kubernetes-map-type"] = pick(["atomic", "granular"]) }
    return .object(schema)
  }

  private mutating func list(depth: Int) -> Value {
    var list: Value.Object = ["type": "array"]
    switch number(0...3) {
    case 0:
      list["x-kubernetes-list-type"] = "set"
      list["items"] = constrained(.object(["type": pick(["string", "integer", "number"])]))
    case 1:
      var items = structure(depth: depth).with(
        path: ["properties", "id"], .object(["type": "string"])
      )
      .with("required", .array(["id"])).with("x-kubernetes-map-type", nil)
      var keys: [Value] = ["id"]
      if chance(40) {
        items = items.with(
          path: ["properties", "port"], .object(["type": "integer", "default": 1]))
        keys.append("port")
      }
      list["x-kubernetes-list-type"] = "map"
      list["x-kubernetes-list-map-keys"] = .array(keys)
      list["items"] = items
    default:
      if chance(30) { list["x-kubernetes-list-type"] = "atomic" }
      list["items"] = schema(depth: depth)
    }
    return .object(list)
  }

  private mutating func withDefault(_ schema: Value, percent: Int = 20) -> Value {
    let bare = schema.with("default", nil)
    guard chance(percent) else { return bare }
    let (value, structural) = (value(for: bare), StructuralSchema(bare))
    let isUsable =
      !structural.hasEmbeddedResources && structural.pruned(value) == value
      && structural.errors(in: value).isEmpty
    return isUsable ? bare.with("default", value) : bare
  }

  /// Adds value validations, alternatives and CEL rules.
  private mutating func constrained(_ schema: Value, percent: Int = 15) -> Value {
    var result = schema
    for member in constraints(for: schema, percent: percent).members
    where member.name != "required" || schema[path: "properties", "id"] == nil {
      result = result.with(member.name, member.value)
    }
    if chance(percent) { result = withAlternatives(result, for: schema, depth: 1) }
    if schema["type"] == "integer", chance(percent) {
      let rule: Value = .object([
        "rule": pick(["self != 3", "self < 10"]),
        "message": .string(ByteString(ComparedServer.ruleMessage)),
      ])
      result = result.with("x-kubernetes-validations", .array([rule]))
    }
    return result
  }

  private mutating func withAlternatives(_ target: Value, for schema: Value, depth: Int) -> Value {
    let keyword = pick(["allOf", "anyOf", "oneOf", "not"])
    let branches = (0..<number(1...3)).map { _ in branch(for: schema, depth: depth) }
    return target.with(ByteString(keyword), keyword == "not" ? branches[0] : .array(branches))
  }

  private mutating func branch(for schema: Value, depth: Int) -> Value {
    var branch = Value.object(constraints(for: schema, percent: 40))
    if schema["type"] == "string", chance(25) {
      branch = branch.with("format", pick(["ipv4", "ipv6", "hostname"]))
    }
    if depth == 0 { return branch }
    if let members = schema["properties"]?.object?.members, !members.isEmpty, chance(60) {
      let member = pick(members)
      branch = branch.with(
        path: ["properties", member.name], self.branch(for: member.value, depth: 0))
    }
    if let items = schema["items"], chance(50) {
      branch = branch.with("items", self.branch(for: items, depth: 0))
    }
    return chance(20) ? withAlternatives(branch, for: schema, depth: 0) : branch
  }

  /// Returns keywords that suit a schema's type. Each has a chance of `percent`.
  private mutating func constraints(for schema: Value, percent: Int) -> Value.Object {
    let (low, high) = (Value.integer(Int64(number(0...2))), Value.integer(Int64(number(1...4))))
    let type = schema.string("type", or: pick(["string", "integer"]))
    let bounds = SampleValues.parsed(type == "number" ? "[0, 1, 0.5, 2.5]" : "[1, 2, 3]")
    let names = (schema["properties"]?.object?.members ?? []).map { Value.string($0.name) }
    let candidates: Value.Object =
      switch type {
      case "string" where schema["format"] != nil: ["maxLength": 12]
      case "string": ["minLength": low, "maxLength": high, "pattern": pick(SampleValues.patterns)]
      case "integer", "number":
        [
          "minimum": pick(bounds), "maximum": pick(bounds + [6, 10]),
          "exclusiveMinimum": true, "exclusiveMaximum": true,
          "multipleOf": pick(bounds.suffix(3) + (type == "number" ? [.number(0.1)] : [])),
        ]
      case "array": ["minItems": low, "maxItems": high]
      case "object" where names.isEmpty: ["minProperties": low, "maxProperties": high]
      case "object":
        ["minProperties": low, "maxProperties": pick([3, 5]), "required": .array([pick(names)])]
      default: [:]
      }
    var chosen = Value.Object(inOrder: candidates.members.filter { _ in chance(percent) })
    if chance(type == "object" || type == "array" ? percent / 8 : percent / 2) {
      chosen["enum"] = .array((0..<number(1...4)).map { _ in value(for: schema) })
    }
    return chosen
  }
}
