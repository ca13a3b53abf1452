internal import Documents
internal import Primitives
internal import Serialization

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
    var (named, output): (Bytes, Bytes) = ([], [])
    append(1, Bytes(member.name.utf8), to: &named)
    append(2, encoded(member.value, message), to: &named)
    append(number, named, to: &output)
    return output
  }

  private static func encoded(_ value: Value, _ message: Message) -> Bytes {
    var output: Bytes = []
    switch (message, value) {
    case (.texts, .array(let texts)):
      for text in texts { append(1, Bytes((text.string ?? "").utf8), to: &output) }
      return output
    // These messages are `oneof` wrappers.
    case (.additional, .bool(let boolValue)): return [2 << 3, boolValue ? 1 : 0]
    case (.additional, _), (.items, _):
      append(1, encoded(value, .schema), to: &output)
      return output
    case (.parameter, _): return parameter(value)
    case (.response, _):
      var response: Bytes = []
      if let text = value["description"]?.string { append(1, Bytes(text.utf8), to: &response) }
      if let schema = value["schema"] {
        var item: Bytes = []
        append(1, encoded(schema, .schema), to: &item)
        append(2, item, to: &response)
      }
      append(1, response, to: &output)
      return output
    case (.security, _):
      var key: Bytes = []
      for (number, name) in [(UInt8(1), "type"), (2, "name"), (3, "in")] {
        append(number, Bytes((value[name]?.string ?? "").utf8), to: &key)
      }
      append(2, key, to: &output)
      return output
    default: break
    }
    let extensions = extensionField(message)
    for member in value.object?.members ?? [] {
      if let field = fields(message)[member.name] {
        append(field, member.value, to: &output)
      } else if let extensions, member.name.hasPrefix("x-") {
        var named: Bytes = []
        append(1, Bytes(member.name.utf8), to: &named)
        append(2, any(member.value), to: &named)
        append(extensions, named, to: &output)
      }
    }
    return output
  }

  private static func append(_ field: Field, _ value: Value, to output: inout Bytes) {
    switch field {
    case .text(let number): append(number, Bytes((value.string ?? "").utf8), to: &output)
    case .texts(let number):
      for text in value.elements ?? [] {
        append(number, Bytes((text.string ?? "").utf8), to: &output)
      }
    case .boolValue(let number):
      if value == true { output += tag(number, 0) + [1] }
    case .integer(let number):
      output += tag(number, 0)
      output.appendVarint(UInt64(bitPattern: value.integerValue ?? 0))
    case .number(let number):
      let double: Double =
        if case .number(let double) = value { double } else { Double(value.integerValue ?? 0) }
      var writer = ByteWriter()
      writer.appendLittleEndian(double.bitPattern)
      output += tag(number, 1) + writer.bytes
    case .any(let number): append(number, any(value), to: &output)
    case .anys(let number):
      for element in value.elements ?? [] { append(number, any(element), to: &output) }
    case .message(let number, let message): append(number, encoded(value, message), to: &output)
    case .messages(let number, let message):
      for element in value.elements ?? [] {
        append(number, encoded(element, message), to: &output)
      }
    case .named(let number, let inner, let message):
      append(
        number, (value.object?.members ?? []).flatMap { entry(inner, $0, message) }, to: &output)
    case .type(let number):
      append(number, encoded(.array(value.elements ?? [value]), .texts), to: &output)
    }
  }

  private static func append(_ field: UInt8, _ content: Bytes, to output: inout Bytes) {
    output += tag(field, 2)
    output.appendVarint(UInt64(content.count))
    output += content
  }

  private static func tag(_ field: UInt8, _ wireType: UInt8) -> Bytes {
    var tag: Bytes = []
    tag.appendVarint(UInt64(field) << 3 | UInt64(wireType))
    return tag
  }

  /// gnostic's `Any` holds YAML, and JSON is valid YAML.
  private static func any(_ value: Value) -> Bytes {
    var any: Bytes = []
    append(2, value.json, to: &any)
    return any
  }

  private static func parameter(_ value: Value) -> Bytes {
    func wrapped(_ field: UInt8, _ content: Bytes) -> Bytes {
      var output: Bytes = []
      append(field, content, to: &output)
      return output
    }
    var content: Bytes = []
    let isRequired = value["required"] == true
    if value["in"] == "body" {
      append(2, Bytes("body".utf8), to: &content)
      append(3, Bytes("body".utf8), to: &content)
      if isRequired { content += tag(4, 0) + [1] }
      append(5, encoded(value["schema"] ?? .emptyObject, .schema), to: &content)
      return wrapped(1, wrapped(1, content))
    }
    let isInPath = value["in"] == "path"
    if isRequired { content += tag(1, 0) + [1] }
    append(2, Bytes((value["in"]?.string ?? "").utf8), to: &content)
    append(4, Bytes((value["name"]?.string ?? "").utf8), to: &content)
    append(isInPath ? 5 : 6, Bytes((value["type"]?.string ?? "").utf8), to: &content)
    content += tag(isInPath ? 19 : 20, 0) + [1]
    return wrapped(1, wrapped(2, wrapped(isInPath ? 4 : 3, content)))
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
