internal import KeelsonDocuments
public import KeelsonPrimitives

/// A field that a field selector may use. Each kind supports only a few.
///
/// Source: https://kubernetes.io/docs/concepts/overview/working-with-objects/field-selectors.
public struct SelectableField: Hashable, Sendable {
  /// The field's paths in the stored object. The first nonempty value is used.
  public var paths: [[ByteString]]
  /// The value of an absent field.
  public var missing: ByteString

  package init(paths: [[ByteString]], missing: ByteString = "") {
    (self.paths, self.missing) = (paths, missing)
  }

  package static func unsupportedMessage(_ name: ByteString) -> ByteString {
    "field label not supported: \(name)"
  }

  package static func path(_ name: ByteString) -> [ByteString] {
    name.split(separator: ".").map(ByteString.init)
  }

  package init(_ fields: AnyKeyPath..., missing: ByteString = "") {
    self.init(paths: fields.map(\.fieldNames), missing: missing)
  }
}
