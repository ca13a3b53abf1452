internal import KeelsonPrimitives

/// The size bounds of the values that match a CRD schema. Where the schema sets none, they follow from the size limit
/// of a request.
final class SchemaSize {
  /// The maximum number of bytes, elements or entries. It is zero for numbers, booleans and objects.
  let count: Estimate
  /// The length of the shortest JSON text of a value.
  private let bytesMin: Int
  /// The bounds of a list's elements or a map's values.
  private let element: SchemaSize?
  private let isMap: Bool
  /// The bounds of an object's fields, by their escaped names.
  private let fields: [ByteString: SchemaSize]

  /// The request size that kube-apiserver assumes, whatever its flags are.
  private static let requestBytes = 3 * 1024 * 1024
  /// The room within the quotes or brackets of the largest value.
  private static let contentBytes = requestBytes - 2

  private init(
    _ count: Estimate = 0, bytesMin: Int, element: SchemaSize? = nil, isMap: Bool = false,
    fields: [ByteString: SchemaSize] = [:]
  ) {
    self.count = count
    self.bytesMin = bytesMin
    self.element = element
    self.isMap = isMap
    self.fields = fields
  }

  /// How many of these values fit into one request, each with a comma.
  var occurrencesMax: Estimate { Estimate(Self.requestBytes / (bytesMin + 1)) }

  /// Returns the bound at a path of field names, `@items`, `@values` and `@keys`; nil if the schema has no such path.
  func count(at path: ArraySlice<ByteString>) -> Estimate? {
    guard let step = path.first else { return count }
    switch step {
    // kube-apiserver takes the keys of a map to be empty.
    case "@keys": return isMap && path.count == 1 ? 0 : nil
    case "@items", "@values": return element?.count(at: path.dropFirst())
    default: return fields[step]?.count(at: path.dropFirst())
    }
  }

  /// Returns nil for a schema that has no CEL type.
  static func of(_ schema: any DataNode, isResource: Bool = false) -> SchemaSize? {
    if schema["x-kubernetes-int-or-string"]?.boolValue == true {
      let length = bound("maxLength", schema).map { $0 * 4 }
      return SchemaSize(length ?? Estimate(contentBytes), bytesMin: 1)
    }
    switch schema["type"]?.string {
    case "boolean": return SchemaSize(bytesMin: 4)
    case "integer", "number": return SchemaSize(bytesMin: 1)
    case "string": return string(schema)
    case "array":
      guard let element = schema["items"].flatMap({ of($0) }) else { return nil }
      let count = bound("maxItems", schema) ?? Estimate(contentBytes / (element.bytesMin + 1))
      return SchemaSize(count, bytesMin: 2, element: element)
    case "object":
      guard let values = schema["additionalProperties"], case .map = values.form else {
        return object(schema, isResource: isResource || schema.isEmbeddedResource)
      }
      guard let value = of(values) else { return nil }
      let count = bound("maxProperties", schema) ?? Estimate(contentBytes / (value.bytesMin + 6))
      return SchemaSize(count, bytesMin: 2, element: value, isMap: true)
    default: return nil
    }
  }

  private static func bound(_ keyword: ByteString, _ schema: any DataNode) -> Estimate? {
    if case .integer(let number)? = schema[keyword]?.form { Estimate(number) } else { nil }
  }

  private static func string(_ schema: any DataNode) -> SchemaSize {
    let length = bound("maxLength", schema)
    switch schema["format"]?.string {
    case "byte": return SchemaSize(length ?? Estimate(contentBytes), bytesMin: 2)
    case "duration": return SchemaSize(32, bytesMin: 3)
    case "date": return SchemaSize(12, bytesMin: 12)
    case "date-time": return SchemaSize(32, bytesMin: 21)
    default:
      // `maxLength` counts characters, which have up to four bytes.
      if let length { return SchemaSize(length * 4, bytesMin: 2) }
      let longest = schema["enum"]?.elements.map { $0.string?.utf8.count ?? 0 }.max()
      return SchemaSize(Estimate(longest ?? contentBytes), bytesMin: 2)
    }
  }

  private static func object(_ schema: any DataNode, isResource: Bool) -> SchemaSize {
    var members: [ByteString: (size: SchemaSize, hasDefault: Bool)] = [:]
    for (name, property) in schema["properties"]?.members ?? [] {
      members[name] = of(property).map { ($0, property["default"] != nil) }
    }
    if isResource, !schema.declaresIdentity {
      let text = SchemaSize(Estimate(contentBytes), bytesMin: 2)
      let metadata = SchemaSize(bytesMin: 2, fields: ["name": text, "generateName": text])
      members["apiVersion"] = (text, false)
      members["kind"] = (text, false)
      members["metadata"] = (metadata, false)
    }
    let required = Set(schema["required"]?.elements.compactMap(\.string) ?? [])
    var fields: [ByteString: SchemaSize] = [:]
    var bytesMin = 2
    for (name, member) in members {
      if let escaped = FieldEscaping.escaped(name) { fields[escaped] = member.size }
      if required.contains(name), !member.hasDefault {
        // The name has two quotes, a colon and a comma.
        bytesMin += name.utf8.count + 4 + member.size.bytesMin
      }
    }
    return SchemaSize(bytesMin: bytesMin, fields: fields)
  }
}
