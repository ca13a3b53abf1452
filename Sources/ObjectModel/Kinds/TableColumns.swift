public import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
public import KeelsonPrimitives

/// The columns and cells of a resource's `Table` response.
public enum TableColumns {
  /// Returns the columns of a version, or by default those of the most preferred version that declares any.
  public static func definitions(
    _ type: ResourceType, version: ByteString? = nil
  ) -> [ResourceColumn] {
    let declared =
      version.map { type.columns[$0] } ?? type.versions.lazy.compactMap { type.columns[$0] }.first
    let name = ResourceColumn(name: "Name", kind: .string, format: "name")
    let age = ResourceColumn(
      name: "Age", kind: .date, jsonPath: type.isCustom ? ".metadata.creationTimestamp" : nil)
    return type.isCustom ? [name] + (declared ?? [age]) : declared ?? [name, age]
  }

  /// The large fields that no built-in column reads, by the name of their type. Nor does one read a map's binary values.
  package static let unreadFields: [ByteString: [ByteString]] = [
    "\(ObjectMeta.schemaName)": (\ObjectMeta.managedFields).fieldNames,
    "\(NodeStatus.schemaName)": (\NodeStatus.images).fieldNames,
    "\(PodSpec.schemaName)":
      ([\.affinity, \.securityContext, \.tolerations, \.volumes] as [PodSpec.Field])
      .flatMap { $0.fieldNames },
    "\(Container.schemaName)":
      ([
        \.args, \.command, \.env, \.livenessProbe, \.ports, \.readinessProbe, \.resources,
        \.securityContext, \.volumeMounts,
      ] as [Container.Field]).flatMap { $0.fieldNames },
  ]

  /// Returns the paths of all that the columns of a custom resource read.
  package static func paths(of columns: [ResourceColumn]) -> [[ByteString]] {
    [(\Pod.metadata.name).fieldNames]
      + columns.compactMap { try? $0.jsonPath.map(JSONPath.init(relaxed:))?.leadingNames }
  }

  public static func cell(of column: ResourceColumn, _ type: ResourceType) -> Cell {
    if let path = column.jsonPath { return customCell(path, column.kind) }
    // A column that no strategy fills prints `<unknown>`. A test checks that no such column exists.
    return builtInCell(column.name, of: type) ?? { _, _ in Cells.unknown }
  }

  /// Returns the cell of a built-in kind's column; nil if no strategy fills it.
  public static func builtInCell(_ title: ByteString, of type: ResourceType) -> Cell? {
    if let cell = type.strategy.cell(title) { return cell }
    return switch title {
    case "Name": { object, _ in object.metadata.name }
    case "Age": { object, context in context.age(object.metadata.creationTimestamp) }
    case "Created At": { object, _ in object.metadata.creationTimestamp ?? "" }
    default: nil
    }
  }

  /// Returns the cell of a CRD's printer column. The cell is empty if the JSONPath matches nothing.
  private static func customCell(_ path: ByteString, _ kind: ResourceColumn.Kind) -> Cell {
    guard let path = try? JSONPath(relaxed: path) else { return { _, _ in "" } }
    return { object, context in
      guard let found = try? path.find(object).first?.first else { return "" }
      switch (kind, found) {
      case (_, .null): return ""
      case (.date, .string(let text)):
        guard Timestamp.seconds(text) != nil else { return "<invalid>" }
        return context.age(text)
      case (.integer, .number(let number)):
        return Int64(exactly: number.rounded(.towardZero)).map(ByteString.init) ?? ""
      case (.integer, .integer), (.number, .integer), (.number, .number), (.boolean, .bool):
        return GoText.text(found)
      case (.string, .array), (.string, .object): return found.jsonText
      case (.string, _): return GoText.text(found)
      default: return ""
      }
    }
  }
}
