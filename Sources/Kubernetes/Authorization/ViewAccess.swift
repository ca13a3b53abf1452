package import APITypes
package import Documents
package import Primitives

// An object that was written through the etcd API can have fields of the wrong type. A property
// reads such a field as "", which often grants more: the core group, any name, the default.

extension ObjectView {
  /// Returns a field as text, or `missing` if it is absent, null or empty. Other types are printed.
  package func text(_ field: PartialKeyPath<Self>, or missing: ByteString = "") -> ByteString {
    guard let value = self[field], !Value.isMissing(value) else { return missing }
    return value.string ?? GoText.text(value)
  }
}

extension ListView<ByteString> {
  /// The elements that are strings.
  package var strings: [ByteString] { values.compactMap(\.string) }
}

extension Value {
  /// Returns a copy with changed metadata, which is created if it is absent.
  package func changingMetadata(_ change: (inout ObjectMeta) -> Void) -> Value {
    withMetadata { $0 = ObjectMeta(.object($0)).changed(change).raw.object ?? Object() }
  }
}
