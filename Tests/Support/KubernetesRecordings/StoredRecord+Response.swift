package import KeelsonAPIMachinery
package import KeelsonDocuments
import KeelsonPrimitives
package import KeelsonSerialization

extension StoredRecord {
  /// Creates the stored record of an object from a response.
  package init(responded object: Value, _ type: ResourceType) throws {
    let namespace = type.isNamespaced ? object.string("metadata", "namespace") : nil
    var stored = object.object ?? Value.Object()
    var metadata = object["metadata"]?.object ?? Value.Object()
    metadata["resourceVersion"] = nil
    stored["metadata"] = .object(metadata)
    stored["apiVersion"] = object["apiVersion"] ?? .string(type.apiVersion(type.versions[0]))
    stored["kind"] = .string(type.kind)
    self.init(
      key: type.key(namespace: namespace, name: object.string("metadata", "name")),
      value: try ObjectCodec.encodeForStorage(.object(stored), type).bytes,
      modRevision: Revision(Int64(object.string("metadata", "resourceVersion")) ?? 1))
  }
}
