package import KeelsonAPIMachinery
internal import KeelsonCertificates
internal import KeelsonDocuments
package import KeelsonPrimitives
package import KeelsonStoredObjects

/// A named set of applied objects, by Kubernetes' ApplySet convention (KEP-3659): a parent object
/// names the kinds and namespaces of the members, and each member has a label with the set's ID.
package struct ApplySet: Sendable {
  package let parent: ObjectReference
  /// The key prefix of objects. Clusters that share a store differ in it.
  package var root = Bytes(ResourceType.root.utf8)

  /// The set of `--manifests-dir`.
  package static let ofFolder = ApplySet(
    ObjectReference(.configMaps, namespace: "kube-system", name: "keelson-manifests"))

  private static let prefix = "applyset.kubernetes.io/"
  private static let tool = "keelson"

  /// Parses `NAME`, `secret/NAME` or `configmap/NAME`.
  package init(_ text: ByteString, namespace: ByteString) throws(APIError) {
    let parts = text.split(separator: "/", maxSplits: 1, omittingEmptySubsequences: false)
    let type =
      parts.count == 1 ? .secrets : ResourceTable.kubernetes.type(named: ByteString(parts[0]))
    let name = ByteString(parts[parts.count - 1])
    guard let type, let set = ApplySet(parent: type, namespace: namespace, name: name),
      NameRules.isSubdomain(name)
    else {
      throw .badRequest(
        "an apply set is NAME, secret/NAME or configmap/NAME, with a valid object name")
    }
    self = set
  }

  /// Returns nil unless objects of this type can be parents.
  package init?(parent type: ResourceType, namespace: ByteString?, name: ByteString) {
    guard type.isA(.secrets) || type.isA(.configMaps) else { return nil }
    parent = ObjectReference(type, namespace: namespace, name: name)
  }

  private init(_ parent: ObjectReference) { self.parent = parent }

  /// The shortest form of the name that users give.
  package var name: ByteString { parent.type.isA(.secrets) ? parent.name : parent.title }

  var id: ByteString {
    let identity = [parent.name, parent.namespace ?? "", parent.type.kind, parent.type.group]
    let digest = Base64.urlEncoded(sha256(Bytes(identity.joined(separator: ".").utf8)))
    return "applyset-\(ByteString(decoding: digest))-v1"
  }

  /// Throws unless a stored object is this set's parent. Tools must leave each other's sets alone.
  func check(parent object: Value) throws(APIError) {
    let tooling = object.string("metadata", "annotations", Self.prefix + "tooling")
    guard object.string("metadata", "labels", ApplySetLabel.parent) == id else {
      throw APIError(409, "Conflict", "\(parent.title) exists, and is not an apply set")
    }
    guard tooling.hasPrefix(Self.tool + "/") else {
      throw APIError(409, "Conflict", "the apply set \(parent.title) belongs to \"\(tooling)\"")
    }
  }

  /// Returns the manifest of the parent, for a version with these members.
  func parentManifest(for members: some Collection<Value>, version: Int64) -> Manifest {
    func list(_ items: [ByteString]) -> Value {
      .string(Set(items).sorted().joined(separator: ","))
    }
    let kinds = members.map { member in
      let group = ResourceTable.groupAndVersion(member.string("apiVersion")).group
      return member.string("kind") + (group.isEmpty ? "" : ".\(group)")
    }
    let namespaces = members.compactMap { $0[path: "metadata", "namespace"]?.string }
    let annotations: Value.Object = [
      Self.prefix + "additional-namespaces": list(namespaces.filter { $0 != parent.namespace }),
      Self.prefix + "contains-group-kinds": list(kinds),
      // Not the release's version, which members would overwrite in turn during an upgrade.
      Self.prefix + "tooling": .string("\(Self.tool)/v1"),
      "keelson.dev/version": .string("\(version)"),
    ]
    let metadata: Value.Object = [
      "annotations": .object(annotations), "labels": .object([ApplySetLabel.parent: .string(id)]),
      "name": .string(parent.name), "namespace": .string(parent.namespace ?? ""),
    ]
    return Manifest(
      file: "apply set", position: .start, type: parent.type, namespace: parent.namespace,
      namespacePosition: .start, name: parent.name,
      object: .object([
        "apiVersion": "v1", "kind": .string(parent.type.kind), "metadata": .object(metadata),
      ]), purpose: .applySetParent)
  }
}

extension ObjectReference {
  /// The name for messages, such as `deployment.apps/web in shop`.
  package var place: ByteString { title + (namespace.map { " in \($0)" } ?? "") }

  var collection: ObjectReference { ObjectReference(type, namespace: namespace, name: "") }

  /// Identifies a member by its recorded manifest.
  init(member manifest: Value, at key: Bytes) {
    let (apiVersion, kind) = (manifest.string("apiVersion"), manifest.string("kind"))
    let namespace = manifest[path: "metadata", "namespace"]?.string
    // The CRD may have gone, but the key is /registry/GROUP/PLURAL/….
    let plural = key.split(separator: UInt8(ascii: "/")).dropFirst(2).first ?? []
    let type =
      ResourceTable.kubernetes.type(apiVersion: apiVersion, kind: kind)
      ?? ResourceType(
        virtual: ByteString(decoding: plural),
        GroupVersionKind(apiVersion: apiVersion, kind: kind), isNamespaced: namespace != nil)
    self.init(type, namespace: namespace, name: manifest.string("metadata", "name"))
  }

  /// Whether `KIND/NAME` names this object, in any spelling of the kind that kubectl accepts.
  func isNamed(_ title: ByteString) -> Bool {
    let parts = title.split(separator: "/", maxSplits: 1).map { ByteString($0) }
    guard parts.count == 2, parts[1] == name else { return false }
    let words = [type.kind.lowercased(), type.plural].flatMap { [$0, "\($0).\(type.group)"] }
    return words.contains(parts[0].lowercased())
      || ResourceTable.kubernetes.type(named: parts[0])?.isA(type) == true
  }
}
