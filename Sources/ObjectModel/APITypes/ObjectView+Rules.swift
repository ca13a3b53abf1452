public import KeelsonDocuments
public import KeelsonPrimitives

// What the server's rules do with views of any type.
extension ObjectView {
  /// Returns an integer field, or 0.
  @inlinable
  package func number(_ field: PartialKeyPath<Self>) -> Int64 { self[field]?.integerValue ?? 0 }

  /// Returns a string field, or the empty string.
  @inlinable
  package func string(_ field: PartialKeyPath<Self>) -> ByteString { self[field]?.string ?? "" }

  /// Returns a field as text, or `missing` if it is absent, null or empty. Other types are printed:
  /// read as "", a mistyped field of an object from the etcd API would often grant more access.
  @inlinable
  package func text(_ field: PartialKeyPath<Self>, or missing: ByteString = "") -> ByteString {
    guard let value = self[field], !Value.isMissing(value) else { return missing }
    return value.string ?? GoText.text(value)
  }

  /// Returns a copy with the changes that `change` makes.
  @inlinable
  package func changed(_ change: (inout Self) -> Void) -> Self {
    var copy = self
    change(&copy)
    return copy
  }

  /// Sets those of the fields that are absent.
  @inlinable
  package mutating func setDefaults(_ values: KeyValuePairs<PartialKeyPath<Self>, Value>) {
    for (field, value) in values where self[field] == nil { self[field] = value }
  }

  /// Returns whether `status.conditions` has an entry of this type and status.
  @inlinable
  package func hasCondition(_ type: ByteString, _ status: ByteString = "True") -> Bool {
    GenericObject(raw).conditions.contains { $0.type == type && $0.status == status }
  }
}
