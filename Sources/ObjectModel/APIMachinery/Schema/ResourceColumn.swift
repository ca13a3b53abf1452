public import KeelsonPrimitives

public struct ResourceColumn: Hashable, Sendable {
  public enum Kind: ByteString, Hashable, Sendable {
    case string
    case integer
    case number
    case boolean
    /// A timestamp, which is printed as an age.
    case date
  }

  public var name: ByteString
  public var kind: Kind
  /// The OpenAPI format of the cells; `name` for the column with the object's name.
  public var format = ""
  public var description = ""
  /// 0 for columns that are always printed, and higher for those of `-o wide`.
  public var priority = 0
  /// The JSONPath of the value; nil for built-in kinds, whose cells are computed.
  public var jsonPath: ByteString?

  public init(
    name: ByteString, kind: Kind, format: ByteString = "", description: ByteString = "",
    priority: Int = 0,
    jsonPath: ByteString? = nil
  ) {
    self.name = name
    self.kind = kind
    self.format = format
    self.description = description
    self.priority = priority
    self.jsonPath = jsonPath
  }
}
