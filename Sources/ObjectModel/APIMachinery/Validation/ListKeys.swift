public import KeelsonDocuments
public import KeelsonPrimitives

/// Computes the keys that identify list elements in a merge.
public enum ListKeys {
  /// Returns the values of an element's key fields. An absent field yields its default, unless that is a zero value.
  public static func key(
    of keys: [ByteString], _ type: FieldType, value: (ByteString) -> Value?
  ) -> [Value?] {
    keys.map { name in
      if let value = value(name), !value.isNull { return value }
      guard case .list(.structure(let element)) = type,
        let fallback = element.field(named: name)?.defaultValue, fallback != "",
        fallback != .integer(0)
      else { return nil }
      return fallback
    }
  }
}
