public import KeelsonDocuments
internal import KeelsonPrimitives

/// A view of one of Kubernetes' own types, such as `ObjectMeta` or `PodSpec`. It can be printed, and can be a property
/// of a `Codable` custom resource.
public protocol BuiltInView: ObjectView, Codable, CustomStringConvertible {}

extension ObjectView {
  public init(from decoder: any Decoder) throws { self.init(raw: try Value(from: decoder)) }

  public func encode(to encoder: any Encoder) throws { try raw.encode(to: encoder) }

  /// The fields as JSON, without `managedFields`, and without what may hold a Secret's values.
  public var description: String {
    var shown = raw.object == nil ? .emptyObject : raw.with("managedFields", nil)
    var metadata = shown["metadata"]?.with("managedFields", nil)
    if self is Secret {
      shown = shown.with("data", nil).with("stringData", nil)
      metadata = metadata?.with("annotations", nil)
    }
    return String(decoding: shown.with("metadata", metadata).json, as: UTF8.self)
  }
}
