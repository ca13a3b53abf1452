/// Short documentation of the most common kinds and fields.
public struct FieldDescriptions: Sendable {
  public static let kubernetes = FieldDescriptions(data)

  /// The descriptions of types, by short name such as `core.v1.PodSpec`.
  private var types: [String: String] = [:]
  private var fields: [String: [String: String]] = [:]

  public init(_ text: String) {
    var type = ""
    for line in text.split(separator: "\n") {
      let isField = line.first == " "
      let parts = line.split(separator: " ", maxSplits: 1).map(String.init)
      if isField {
        fields[type, default: [:]][parts[0]] = parts[1]
      } else {
        type = parts[0]
        types[type] = parts.count > 1 ? parts[1] : nil
      }
    }
  }

  public func text(of type: SchemaType) -> String? { types[Self.key(type)] }

  public func text(of field: String, in type: SchemaType) -> String? {
    fields[Self.key(type)]?[field] ?? (type.kind == nil ? nil : text(ofCommonField: field))
  }

  /// Returns the description of a field that all kinds have, such as `metadata`.
  public func text(ofCommonField field: String) -> String? { fields["*"]?[field] }

  private static func key(_ type: SchemaType) -> String {
    if type.isCustom { return "" }
    return type.name.split(separator: ".").suffix(3).joined(separator: ".")
  }

  var names: [(type: String, fields: [String])] {
    fields.map { ($0.key, $0.value.keys.sorted()) }.sorted { $0.0 < $1.0 }
  }
}
