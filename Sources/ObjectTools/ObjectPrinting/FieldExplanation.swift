public import KeelsonAPIMachinery
public import KeelsonDocuments
public import KeelsonPrimitives

/// Documents a kind or field in the format of `kubectl explain`.
public struct FieldExplanation {
  /// The depth limit of recursive output.
  private static let depthMax = 12

  private let type: ResourceType
  private let version: ByteString
  private let path: [ByteString]
  /// The explained field; nil if the kind itself is explained.
  private let field: SchemaField?
  private let structure: SchemaType?
  private let description: ByteString?

  /// Resolves a field path in `apiVersion`, or in the preferred version if nil. Throws if either does not exist.
  public init(
    _ type: ResourceType, apiVersion: ByteString?, path: [ByteString], schema: Schema
  ) throws(SelectionError) {
    let versions = type.versions.filter { apiVersion == nil || type.apiVersion($0) == apiVersion }
    guard !versions.isEmpty else {
      throw SelectionError(
        "\(type.kind) is not in \(apiVersion ?? ""); it is in "
          + type.versions.map(type.apiVersion).joined(separator: ", "))
    }
    let known = versions.lazy.compactMap { version in
      schema.type(apiVersion: type.apiVersion(version), kind: type.kind).map { (version, $0) }
    }.first
    guard let (version, top) = known else {
      throw SelectionError("the schema of \(type.kind) is unknown")
    }
    self.type = type
    self.version = version
    self.path = path
    var structure: SchemaType? = top
    var field: SchemaField?
    var description = Self.descriptions.text(of: top)
    for (depth, name) in path.enumerated() {
      guard let next = structure?.field(named: name) else {
        let near = EditDistance.nearest(name, among: (structure?.fields ?? []).map(\.name))
        throw SelectionError(
          "field \"\(path[...depth].joined(separator: "."))\" does not exist in \(type.kind)"
            + (near.isEmpty ? "" : "; did you mean \(near.joined(separator: ", "))?"))
      }
      field = next
      description = structure.flatMap { Self.descriptions.text(of: name, in: $0) }
      structure = next.type.innermostStructure
    }
    self.field = field
    self.structure = structure
    self.description = description
  }

  private static let descriptions = FieldDescriptions.kubernetes

  public func text(isRecursive: Bool) -> ByteString {
    var text = type.group.isEmpty ? "" : "GROUP:      \(type.group)\n"
    text += "KIND:       \(type.kind)\nVERSION:    \(version)\n"
    if let field {
      text += "\nFIELD: \(path.last ?? "") <\(Self.name(of: field.type))>\(Self.marks(field))\n"
      text += Self.enumeration(field, indent: "")
    }
    if let description { text += "\nDESCRIPTION:\n    \(description)\n" }
    if let structure, !structure.fields.isEmpty {
      text += "\nFIELDS:\n"
      text += Self.fields(of: structure, isRecursive: isRecursive, depth: 1, inside: [structure])
    }
    return TerminalText.lines(text)
  }

  private static func fields(
    of structure: SchemaType, isRecursive: Bool, depth: Int, inside: [SchemaType]
  ) -> ByteString {
    var text = ""
    let indent = ByteString(repeating: "  ", count: depth)
    for field in structure.fields {
      text += "\(indent)\(field.name)\t<\(name(of: field.type))>\(marks(field))\n"
      text += enumeration(field, indent: indent)
      if !isRecursive, let description = descriptions.text(of: field.name, in: structure) {
        text += "\(indent)  \(description)\n"
      }
      guard isRecursive, let inner = field.type.innermostStructure, depth < depthMax,
        !inside.contains(inner)
      else { continue }
      text += fields(of: inner, isRecursive: true, depth: depth + 1, inside: inside + [inner])
    }
    return text
  }

  private static func marks(_ field: SchemaField) -> ByteString {
    var text = field.isRequired ? " -required-" : ""
    switch field.defaultValue {
    case nil, .null?, .object?, .array?, .string("")?: break
    case let value?: text += " -default: \(GoText.text(value))-"
    }
    switch field.listType {
    case .map(let keys)?: text += " -keys: \(keys.joined(separator: ","))-"
    case .set?: text += " -set-"
    case .atomic?, nil: break
    }
    return text
  }

  private static func enumeration(_ field: SchemaField, indent: ByteString) -> ByteString {
    field.enumeration.isEmpty
      ? "" : "\(indent)enum: \(field.enumeration.joined(separator: ", "))\n"
  }

  static func name(of type: FieldType) -> ByteString {
    switch type {
    case .string, .bytes: "string"
    case .boolean: "boolean"
    case .int32, .int64: "integer"
    case .double: "number"
    case .intOrString: "IntOrString"
    case .quantity: "Quantity"
    case .time: "Time"
    case .microTime: "MicroTime"
    case .any: "Object"
    case .structure(let structure):
      structure.kind == nil && structure.isCustom ? "Object" : structure.shortName
    case .list(let element): "[]" + name(of: element)
    case .map(let value): "map[string]" + name(of: value)
    case .either(let first, let second): name(of: first) + " or " + name(of: second)
    }
  }
}
