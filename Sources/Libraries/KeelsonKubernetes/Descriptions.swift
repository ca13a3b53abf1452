public import KeelsonDocuments
internal import KeelsonPrimitives

// Without these, `print` shows the internal structure of a `Value`.

extension Value: CustomStringConvertible {
  /// The value as JSON, on one line.
  public var description: String { String(decoding: json, as: UTF8.self) }
}

extension ListView: CustomStringConvertible {
  public var description: String { Value.array(values).description }
}

extension MapView: CustomStringConvertible {
  public var description: String { KeelsonDocuments.Value.object(object).description }
}
