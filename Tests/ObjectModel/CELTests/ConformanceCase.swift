import KeelsonCEL
import KeelsonPrimitives

/// One CEL conformance case.
struct ConformanceCase {
  /// Thrown for a case about a feature that Kubernetes' CEL lacks, or has in another form.
  struct OutOfScope: Error {}

  /// The cases that Kubernetes does not pass either. See `KubernetesDialectTests`.
  private static let departures: [ByteString] = [
    "optionals/map_null_entry_no_such_key", "optionals/map_present_key_invalid_field",
    "qualified_identifier_resolution/map_value_repeat_key",
    "qualified_identifier_resolution/map_key_float",
    "value_errors/indexof_out_of_range", "value_errors/lastindexof_out_of_range",
    "duration_converters/get_milliseconds",
    // Kubernetes has an earlier version of `format`.
    "format/default precision for fixed-point clause with",
    "format/default precision for scientific notation with",
    "format/positive infinity", "format/negative infinity", "format/NaN support for decimal",
    "format/list support",
    "format/map support", "format/dyntype NaN", "format/dyntype support for lists",
    "format/dyntype support for maps",
  ]

  let name: ByteString
  let source: ByteString
  let checking: Expression.Checking
  /// Whether the expression is only compiled.
  let isCheckOnly: Bool
  let variables: [(ExpressionVariable, ExpressionValue?)]
  /// Nil for an error.
  let value: ExpressionValue?
  let type: ExpressionType?

  init(_ test: TextProto, section: ByteString) throws {
    name = "\(section)/\(test.text("name") ?? "?")"
    source = test.text("expr") ?? ""
    checking = test.word("disable_check") == "true" ? .none : .language
    isCheckOnly = test.word("check_only") == "true"
    if Self.departures.contains(where: name.hasPrefix) { throw OutOfScope() }
    if test.text("container")?.contains("conformance") == true
      || source.contains("TestAllTypes")
      || source.contains("google.protobuf.")
        && source.contains("{")
      || source.contains("conformance.")
    {
      throw OutOfScope()
    }
    var variables: [(ExpressionVariable, ExpressionValue?)] = []
    let bindings = test.messages("bindings")
    for declaration in test.messages("type_env") {
      guard let identifier = declaration["ident"] else { throw OutOfScope() }
      let name = declaration.text("name") ?? ""
      let binding = bindings.first { $0.text("key") == name }
      variables.append(
        (
          ExpressionVariable(name, try Self.type(identifier["type"] ?? TextProto())),
          try binding?["value"]?["value"].map(Self.value)
        ))
    }
    for binding in bindings where !variables.contains(where: { $0.0.name == binding.text("key") }) {
      let value = try binding["value"]?["value"].map(Self.value)
      variables.append((ExpressionVariable(binding.text("key") ?? ""), value))
    }
    self.variables = variables
    let typed = test["typed_result"]
    type = try typed?["deduced_type"].map(Self.type)
    if test["eval_error"] != nil {
      value = nil
    } else {
      value = try (test["value"] ?? typed?["result"]).map(Self.value) ?? .bool(true)
    }
  }

  private static func value(_ proto: TextProto) throws -> ExpressionValue {
    guard let field = proto.fields.first else { return .null }
    switch (field.name, field.value) {
    case ("null_value", _): return .null
    case ("bool_value", .word(let word)): return .bool(word == "true")
    case ("int64_value", .word(let word)): return .int(Int64(word) ?? 0)
    case ("uint64_value", .word(let word)): return .uint(UInt64(word) ?? 0)
    case ("double_value", .word(let word)): return .double(Double(word) ?? .nan)
    case ("string_value", .bytes(let bytes)): return .string(ByteString(decoding: bytes))
    case ("bytes_value", .bytes(let bytes)): return .bytes(bytes)
    case ("type_value", .bytes(let bytes)): return .type(ByteString(decoding: bytes))
    case ("list_value", .message(let list)):
      return .list(ListValue(try list.messages("values").map(value)))
    case ("map_value", .message(let map)):
      return .map(
        try MapValue(
          map.messages("entries").map { entry in
            MapValue.Entry(
              key: try value(entry["key"] ?? TextProto()),
              value: try value(entry["value"] ?? TextProto()))
          }))
    case ("object_value", .message(let object)):
      guard let duration = object["type.googleapis.com/google.protobuf.Duration"] else {
        throw OutOfScope()
      }
      let seconds = duration.word("seconds").flatMap { Int64($0) } ?? 0
      return .duration(
        seconds * 1_000_000_000 + (duration.word("nanos").flatMap { Int64($0) } ?? 0))
    default: throw OutOfScope()
    }
  }

  private static func type(_ proto: TextProto) throws -> ExpressionType {
    guard let field = proto.fields.first else { return .dyn }
    let primitives: [ByteString: ExpressionType] = [
      "BOOL": .bool, "INT64": .int, "UINT64": .uint, "DOUBLE": .double, "STRING": .string,
      "BYTES": .bytes, "DURATION": .duration, "TIMESTAMP": .timestamp,
    ]
    switch (field.name, field.value) {
    case ("null", _): return .null
    case ("dyn", _): return .dyn
    case ("primitive", .word(let word)), ("well_known", .word(let word)):
      guard let type = primitives[word] else { throw OutOfScope() }
      return type
    case ("list_type", .message(let list)):
      return .list(try type(list["elem_type"] ?? TextProto()))
    case ("map_type", .message(let map)):
      return .map(
        try type(map["key_type"] ?? TextProto()), try type(map["value_type"] ?? TextProto()))
    case ("abstract_type", .message(let abstract)):
      guard abstract.text("name") == "optional_type" else { throw OutOfScope() }
      return .optional(try type(abstract["parameter_types"] ?? TextProto()))
    case ("message_type", .bytes(let bytes)):
      guard ByteString(decoding: bytes) == "google.protobuf.Duration" else {
        throw OutOfScope()
      }
      return .duration
    default: throw OutOfScope()
    }
  }

  /// Runs the case, and returns the failure; nil if it passes.
  func run(_ timeZones: @escaping TimeZoneSource) -> ByteString? {
    if let type {
      do {
        let expression = try Expression(source, variables: variables.map(\.0), checking: checking)
        if expression.type.description != type.description {
          return "type \(expression.type.description), not \(type.description)"
        }
      } catch {
        return "refused: \(error.text)"
      }
      if isCheckOnly { return nil }
    }
    let found = outcome(source, variables, checking: checking, timeZones: timeZones)
    guard let value else {
      return found.hasPrefix("error: ") || found.hasPrefix("refused: ")
        ? nil : "\(found), not an error"
    }
    return found == value.described ? nil : "\(found), not \(value.described)"
  }
}
