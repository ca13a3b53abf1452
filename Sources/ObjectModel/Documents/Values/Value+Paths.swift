public import KeelsonPrimitives

extension Value {
  /// Returns the value at a path as a string, or `missing` if it is absent, null or empty. The fixed-arity overloads
  /// avoid an array allocation.
  @_disfavoredOverload
  public func string(_ path: ByteString..., or missing: ByteString = "") -> ByteString {
    Self.string(value(at: path), or: missing)
  }

  public func string(_ name: ByteString, or missing: ByteString = "") -> ByteString {
    Self.string(self[name], or: missing)
  }

  public func string(_ first: ByteString, _ second: ByteString, or missing: ByteString = "")
    -> ByteString
  {
    Self.string(self[path: first, second], or: missing)
  }

  private static func string(_ value: Value?, or missing: ByteString) -> ByteString {
    switch value {
    case nil, .null?: missing
    case .string(let text)?: text.isEmpty ? missing : text
    case let value?: GoText.text(value)
    }
  }

  /// Returns the integer at a path, or `missing` if there is none.
  public func number(_ path: ByteString..., or missing: Int64 = 0) -> Int64 {
    value(at: path)?.integerValue ?? missing
  }

  public func list(_ name: ByteString) -> [Value] { self[name]?.elements ?? [] }

  public func list(_ first: ByteString, _ second: ByteString) -> [Value] {
    self[path: first, second]?.elements ?? []
  }

  /// Returns the elements of the array at a path, or an empty array if there is none.
  @_disfavoredOverload
  public func list(_ path: ByteString...) -> [Value] { value(at: path)?.elements ?? [] }

  /// Returns whether a value is absent, null or the empty string.
  public static func isMissing(_ value: Value?) -> Bool {
    switch value {
    case nil, .null?: true
    case .string(let text)?: text.isEmpty
    default: false
    }
  }
}
