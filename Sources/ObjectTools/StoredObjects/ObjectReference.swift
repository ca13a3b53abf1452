package import KeelsonAPIMachinery
package import KeelsonPrimitives

/// An object's identity, and the API version in which it is written.
package struct ObjectReference: Hashable, Sendable {
  package var type: ResourceType
  package var version: ByteString
  package var namespace: ByteString?
  /// Empty for the whole collection.
  package var name: ByteString

  package init(
    _ type: ResourceType, version: ByteString? = nil, namespace: ByteString?, name: ByteString
  ) {
    (self.type, self.version, self.name) = (type, version ?? type.versions[0], name)
    self.namespace = type.isNamespaced ? namespace : nil
  }

  package var key: Bytes { type.key(namespace: namespace, name: name) }
  /// The name for messages. A type that is known only from a manifest has no singular.
  package var title: ByteString {
    (type.singular.isEmpty ? type.kind.lowercased() : "") + type.title(of: name)
  }

  /// The namespace whose RoleBindings apply. A Namespace counts as being in itself.
  package var authorizationScope: ByteString { type.isA(.namespaces) ? name : namespace ?? "" }
}
