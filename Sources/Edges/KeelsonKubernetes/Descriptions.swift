internal import APITypes
public import Documents
internal import Primitives

// Without these, `print` shows the internal structure of a `Value`.

extension Value: CustomStringConvertible {
  /// The value as JSON, on one line.
  public var description: String { String(decoding: json, as: UTF8.self) }
}

extension ListView: CustomStringConvertible {
  public var description: String { Value.array(values).description }
}

extension MapView: CustomStringConvertible {
  public var description: String { Documents.Value.object(object).description }
}

extension ObjectView {
  /// The fields as JSON, without `managedFields`, and without what may hold a Secret's values.
  public var description: String {
    var shown = raw.object == nil ? .emptyObject : raw.with("managedFields", nil)
    var metadata = shown["metadata"]?.with("managedFields", nil)
    if self is Secret {
      shown = shown.with("data", nil).with("stringData", nil)
      metadata = metadata?.with("annotations", nil)
    }
    return shown.with("metadata", metadata).description
  }
}
