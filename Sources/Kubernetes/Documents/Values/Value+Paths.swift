extension Value {
  /// The text at the end of a path.
  public func text(_ path: String..., or missing: String = "") -> String {
    Self.text(find(path), or: missing)
  }

  /// The text of a member.
  public func text(_ name: String, or missing: String = "") -> String {
    Self.text(self[name], or: missing)
  }

  /// The text at the end of a path of two names.
  public func text(_ first: String, _ second: String, or missing: String = "") -> String {
    Self.text(self[path: first, second], or: missing)
  }

  private static func text(_ value: Value?, or missing: String) -> String {
    switch value {
    case nil, .null?: missing
    case .string(let text)?: text.isEmpty ? missing : text
    case let value?: GoText.text(value)
    }
  }

  /// The whole number at the end of a path.
  public func number(_ path: String..., or missing: Int64 = 0) -> Int64 {
    find(path)?.integerValue ?? missing
  }

  /// The elements of the array that a member is; none if it is none.
  public func list(_ name: String) -> [Value] { self[name]?.elements ?? [] }

  /// The elements of the array at the end of a path of two names; none if there is no array.
  public func list(_ first: String, _ second: String) -> [Value] {
    self[path: first, second]?.elements ?? []
  }

  /// The elements of the array at the end of a path; none if there is no array.
  public func list(_ path: String...) -> [Value] { find(path)?.elements ?? [] }

  private func find(_ path: [String]) -> Value? {
    var value: Value? = self
    for name in path { value = value?[name] }
    return value
  }
}

extension Value {
  /// Whether there is neither text nor another value.
  public static func isMissing(_ value: Value?) -> Bool {
    switch value {
    case nil, .null?: true
    case .string(let text)?: text.isEmpty
    default: false
    }
  }
}
