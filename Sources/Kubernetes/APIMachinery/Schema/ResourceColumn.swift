public struct ResourceColumn: Hashable, Sendable {
  public enum Kind: String, Hashable, Sendable {
    case string
    case integer
    case number
    case boolean
    /// A timestamp, which is printed as an age.
    case date
  }

  public var name: String
  public var kind: Kind
  /// The OpenAPI format of the cells; `name` for the column with the object's name.
  public var format = ""
  public var description = ""
  /// 0 for columns that are always printed, and higher for those of `-o wide`.
  public var priority = 0
  /// The JSONPath of the value; nil for built-in kinds, whose cells are computed.
  public var jsonPath: String?

  public init(
    name: String, kind: Kind, format: String = "", description: String = "", priority: Int = 0,
    jsonPath: String? = nil
  ) {
    self.name = name
    self.kind = kind
    self.format = format
    self.description = description
    self.priority = priority
    self.jsonPath = jsonPath
  }
}
