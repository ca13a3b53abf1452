public import KeelsonPrimitives

/// Short documentation of the most common kinds and fields.
public struct FieldDescriptions: Sendable {
  public static let kubernetes = FieldDescriptions(
    [
      claims, common, gated, networking, nodes, podStatus, pods, rbac, scheduling, volumes,
      workloads,
    ]
    .joined(separator: "\n"))

  /// The descriptions of types, by short name such as `core.v1.PodSpec`.
  private var types: [ByteString: ByteString] = [:]
  private var fields: [ByteString: [ByteString: ByteString]] = [:]
  private var suffixes: [ByteString] = []

  /// Parses blocks of a header line and one indented line for each field.
  ///
  /// A header lists short type names with commas between them, and may describe the type. `*` stands for all kinds, and
  /// `*SUFFIX` for all types with that suffix.
  public init(_ text: ByteString) {
    var names: [ByteString] = []
    for line in text.split(separator: "\n") {
      let parts = line.split(separator: " ", maxSplits: 1).map(ByteString.init)
      if line.first == " " {
        for name in names { fields[name, default: [:]][parts[0]] = parts[1] }
      } else {
        names = parts[0].split(separator: ",").map(ByteString.init)
        if parts.count > 1 { types[parts[0]] = parts[1] }
      }
    }
    suffixes = fields.keys.filter { $0.first == "*" && $0 != "*" }.sorted()
  }

  public func text(of type: SchemaType) -> ByteString? { types[Self.key(type)] }

  public func text(of field: ByteString, in type: SchemaType) -> ByteString? {
    let key = Self.key(type)
    if let text = fields[key]?[field] { return text }
    if type.kind != nil { return text(ofCommonField: field) }
    return suffixes.first { key.hasSuffix(ByteString($0.dropFirst())) }.flatMap {
      fields[$0]?[field]
    }
  }

  /// Returns the description of a field that all kinds have, such as `metadata`.
  public func text(ofCommonField field: ByteString) -> ByteString? { fields["*"]?[field] }

  private static func key(_ type: SchemaType) -> ByteString {
    if type.isCustom { return "" }
    return type.name.split(separator: ".").suffix(3).joined(separator: ".")
  }

  var names: [(type: ByteString, fields: [ByteString])] {
    fields.map { ($0.key, $0.value.keys.sorted()) }.sorted { $0.0 < $1.0 }
  }
}
