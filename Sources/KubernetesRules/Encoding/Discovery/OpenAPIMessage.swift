internal import KeelsonDocuments
internal import KeelsonPrimitives
internal import KeelsonSerialization

/// Encodes an OpenAPI v2 document as protobuf, the format that kubectl requests.
///
/// Source: https://github.com/google/gnostic/blob/main/openapiv2/OpenAPIv2.proto.
enum OpenAPIMessage {
  /// The protobuf encoding of a JSON member, with its field number.
  private indirect enum Field {
    case text(UInt8)
    case texts(UInt8)
    case boolValue(UInt8)
    case integer(UInt8)
    case number(UInt8)
    /// An arbitrary value, serialized as a string.
    case any(UInt8)
    case anys(UInt8)
    case message(UInt8, Message)
    case messages(UInt8, Message)
    /// A map, as a wrapper message of name-value pairs. The second number is the repeated field in the wrapper.
    case named(UInt8, UInt8, Message)
    /// One string or an array of strings, in a wrapper message.
    case type(UInt8)
  }

  private enum Message {
    case document, info, path, operation, parameter, response, schema, texts, security
    case additional, items
  }

  /// Encodes a document from the results of `entry`, and its other members in `head`.
  static func document(_ head: Value, paths: [Bytes], definitions: [Bytes]) -> Bytes {
    var output = encoded(head, .document)
    for (number, entries) in [(UInt8(8), paths), (9, definitions)] {
      output += tag(number, 2)
      output.appendVarint(UInt64(entries.reduce(0) { $0 + $1.count }))
      for entry in entries { output += entry }
    }
    return output
  }

  /// Encodes one member of `paths` or `definitions`.
  static func entry(_ member: Value.Object.Member, isPath: Bool) -> Bytes {
    isPath ? entry(2, member, .path) : entry(1, member, .schema)
  }

  private static func entry(_ number: UInt8, _ member: Value.Object.Member, _ message: Message)
    -> Bytes
  {
    field(number, field(1, Bytes(member.name.utf8)) + field(2, encoded(member.value, message)))
  }

  private static func encoded(_ value: Value, _ message: Message) -> Bytes {
    switch (message, value) {
    case (.texts, .array(let texts)): return texts.flatMap { text(1, $0) }
    // These messages are `oneof` wrappers.
    case (.additional, .bool(let boolValue)): return [2 << 3, boolValue ? 1 : 0]
    case (.additional, _), (.items, _): return field(1, encoded(value, .schema))
    case (.parameter, _): return parameter(value)
    case (.response, _):
      var response = value["description"]?.string.map { field(1, Bytes($0.utf8)) } ?? []
      if let schema = value["schema"] { response += field(2, field(1, encoded(schema, .schema))) }
      return field(1, response)
    case (.security, _):
      return field(2, text(1, value["type"]) + text(2, value["name"]) + text(3, value["in"]))
    default: break
    }
    var output: Bytes = []
    let extensions = extensionField(message)
    for member in value.object?.members ?? [] {
      if let field = fields(message)[member.name] {
        output += encoded(member.value, as: field)
      } else if let extensions, member.name.hasPrefix("x-") {
        output += field(extensions, field(1, Bytes(member.name.utf8)) + any(2, member.value))
      }
    }
    return output
  }

  private static func encoded(_ value: Value, as form: Field) -> Bytes {
    let elements = value.elements ?? []
    switch form {
    case .text(let number): return text(number, value)
    case .texts(let number): return elements.flatMap { text(number, $0) }
    case .boolValue(let number): return value == true ? tag(number, 0) + [1] : []
    case .integer(let number):
      var output = tag(number, 0)
      output.appendVarint(UInt64(bitPattern: value.integerValue ?? 0))
      return output
    case .number(let number):
      let double: Double =
        if case .number(let double) = value { double } else { Double(value.integerValue ?? 0) }
      var writer = ByteWriter()
      writer.appendLittleEndian(double.bitPattern)
      return tag(number, 1) + writer.bytes
    case .any(let number): return any(number, value)
    case .anys(let number): return elements.flatMap { any(number, $0) }
    case .message(let number, let message): return field(number, encoded(value, message))
    case .messages(let number, let message):
      return elements.flatMap { field(number, encoded($0, message)) }
    case .named(let number, let inner, let message):
      return field(number, (value.object?.members ?? []).flatMap { entry(inner, $0, message) })
    case .type(let number): return field(number, encoded(.array(value.elements ?? [value]), .texts))
    }
  }

  private static func field(_ number: UInt8, _ content: Bytes) -> Bytes {
    var head = tag(number, 2)
    head.appendVarint(UInt64(content.count))
    return head + content
  }

  private static func text(_ number: UInt8, _ value: Value?) -> Bytes {
    field(number, Bytes((value?.string ?? "").utf8))
  }

  private static func tag(_ field: UInt8, _ wireType: UInt8) -> Bytes {
    var tag: Bytes = []
    tag.appendVarint(UInt64(field) << 3 | UInt64(wireType))
    return tag
  }

  /// gnostic's `Any` holds YAML, and JSON is valid YAML.
  private static func any(_ number: UInt8, _ value: Value) -> Bytes {
    field(number, field(2, value.json))
  }

  private static func parameter(_ value: Value) -> Bytes {
    let required = value["required"] ?? false
    if value["in"] == "body" {
      var content = text(2, "body") + text(3, "body") + encoded(required, as: .boolValue(4))
      content += field(5, encoded(value["schema"] ?? .emptyObject, .schema))
      return field(1, field(1, content))
    }
    let isInPath = value["in"] == "path"
    var content = encoded(required, as: .boolValue(1))
    content += text(2, value["in"]) + text(4, value["name"])
    content += text(isInPath ? 5 : 6, value["type"])
    content += tag(isInPath ? 19 : 20, 0) + [1]
    return field(1, field(2, field(isInPath ? 4 : 3, content)))
  }

  /// Returns the field number of a message's vendor extensions (`x-…`).
  private static func extensionField(_ message: Message) -> UInt8? {
    switch message {
    case .operation: 13
    case .schema: 31
    default: nil
    }
  }

  private static func fields(_ message: Message) -> [ByteString: Field] {
    switch message {
    case .document: document
    case .info: ["title": .text(1), "version": .text(2)]
    case .path: path
    case .operation: operation
    case .schema: schema
    default: [:]
    }
  }

  private static let document: [ByteString: Field] = [
    "swagger": .text(1), "info": .message(2, .info),
    "securityDefinitions": .named(13, 1, .security),
  ]

  private static let path: [ByteString: Field] = [
    "get": .message(2, .operation), "put": .message(3, .operation),
    "post": .message(4, .operation), "delete": .message(5, .operation),
    "options": .message(6, .operation), "head": .message(7, .operation),
    "patch": .message(8, .operation), "parameters": .messages(9, .parameter),
  ]

  private static let operation: [ByteString: Field] = [
    "tags": .texts(1), "operationId": .text(5), "produces": .texts(6), "consumes": .texts(7),
    "parameters": .messages(8, .parameter), "responses": .named(9, 1, .response),
  ]

  private static let schema: [ByteString: Field] = [
    "$ref": .text(1), "format": .text(2), "title": .text(3), "description": .text(4),
    "default": .any(5), "multipleOf": .number(6), "maximum": .number(7),
    "exclusiveMaximum": .boolValue(8), "minimum": .number(9), "exclusiveMinimum": .boolValue(10),
    "maxLength": .integer(11), "minLength": .integer(12), "pattern": .text(13),
    "maxItems": .integer(14),
    "minItems": .integer(15), "uniqueItems": .boolValue(16), "maxProperties": .integer(17),
    "minProperties": .integer(18), "required": .texts(19), "enum": .anys(20),
    "additionalProperties": .message(21, .additional), "type": .type(22),
    "items": .message(23, .items), "allOf": .messages(24, .schema),
    "properties": .named(25, 1, .schema), "example": .any(30),
  ]
}
