package import KeelsonAPITypes
package import KeelsonDocuments
package import KeelsonPrimitives

extension ListView<ByteString> {
  /// The elements that are strings. Others would read as "", which often grants more: the core group.
  package var strings: [ByteString] { values.compactMap(\.string) }
}

extension Value {
  /// Returns a copy with changed metadata, which is created if it is absent.
  package func changingMetadata(_ change: (inout ObjectMeta) -> Void) -> Value {
    withMetadata { $0 = ObjectMeta(.object($0)).changed(change).raw.object ?? Object() }
  }
}
