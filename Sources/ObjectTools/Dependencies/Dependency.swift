package import KeelsonAPIMachinery
package import KeelsonDocuments
package import KeelsonPrimitives
package import KeelsonSerialization

/// What an object needs, so that no controller deletes it.
///
/// Sources: https://kubernetes.io/docs/concepts/architecture/garbage-collection, and the namespace,
/// token, volume and endpoints controllers of kube-controller-manager.
package struct Dependency: Hashable, Sendable {
  package enum Relation: Hashable, Sendable {
    /// An owner reference. An object is deleted when it has lost all its owners.
    case owner
    /// The object's Namespace or CRD, whose deletion removes all its contents.
    case container
    /// The ServiceAccount of a token Secret.
    case account
    /// The claim of a volume whose reclaim policy deletes or erases it.
    case claim
    /// The Service of an Endpoints object with the same name.
    case service

    /// Whether a controller checks that the other object exists. Otherwise it acts only when it sees
    /// that object's deletion.
    var requiresExistence: Bool { self != .container && self != .service }
  }

  package var relation: Relation
  /// The other object's key; nil for an owner that the garbage collector cannot look up either.
  package var key: Bytes?
  /// The other object's UID; nil if any object at the key will do.
  package var uid: ByteString?

  /// Whether an object at `key` is the one that is needed. An unknown UID may be the right one.
  package func accepts(uid other: ByteString?) -> Bool {
    uid == nil || other == nil || uid == other
  }
}

extension Dependency {
  static let volumes = ResourceType.builtIn("persistentvolumes")
  static let endpoints = ResourceType.builtIn("endpoints")
  static let tokenType = "kubernetes.io/service-account-token"

  /// Returns the dependencies of an object that need not be stored yet.
  package static func all(
    ofManifest object: Value, _ type: ResourceType, namespace: ByteString?, _ table: ResourceTable
  ) -> [Dependency] {
    let owners = object.list("metadata", "ownerReferences").map { reference in
      let key = ownerKey(
        apiVersion: reference.string("apiVersion"), kind: reference.string("kind"),
        name: reference.string("name"), in: namespace, table)
      return Dependency(relation: .owner, key: key, uid: reference.string("uid"))
    }
    let companion = companion(
      of: type, namespace: namespace, name: object.string("metadata", "name"), object: { object })
    return owners + containers(namespace: namespace, crd: type.isCustom ? type.qualifiedName : nil)
      + [companion].compactMap(\.self)
  }

  /// - Parameter namespace: that of the dependent.
  package init(on owner: ObjectMetadata.Owner, in namespace: ByteString?, _ table: ResourceTable) {
    let key = Self.ownerKey(
      apiVersion: owner.apiVersion, kind: owner.kind, name: owner.name, in: namespace, table)
    self.init(relation: .owner, key: key, uid: owner.uid)
  }

  private static func ownerKey(
    apiVersion: ByteString, kind: ByteString, name: ByteString, in namespace: ByteString?,
    _ table: ResourceTable
  ) -> Bytes? {
    let group = ResourceTable.groupAndVersion(apiVersion).group
    guard let type = table.types(inGroup: group).first(where: { $0.kind == kind }) else {
      return nil
    }
    return key(of: type, namespace: namespace, name: name)
  }

  /// Returns nil if no object can have this name. A key that ends with a slash would be a prefix.
  private static func key(of type: ResourceType, namespace: ByteString?, name: ByteString) -> Bytes?
  {
    if name.isEmpty || type.isNamespaced && namespace == nil { return nil }
    let key = type.key(namespace: namespace, name: name)
    return type.identity(ofKey: key) == nil ? nil : key
  }

  static func containers(namespace: ByteString?, crd: ByteString?) -> [Dependency] {
    let keys = [
      namespace.map { ResourceType.namespaces.key(namespace: nil, name: $0) },
      crd.map { ResourceType.customResourceDefinitions.key(namespace: nil, name: $0) },
    ]
    return keys.compactMap(\.self).map { Dependency(relation: .container, key: $0) }
  }

  /// - Parameter object: decodes the object, which most kinds do not need.
  static func companion(
    of type: ResourceType, namespace: ByteString?, name: ByteString, object: () -> Value?
  ) -> Dependency? {
    switch type {
    case endpoints:
      return key(of: .services, namespace: namespace, name: name)
        .map { Dependency(relation: .service, key: $0) }
    case .secrets: return object().flatMap { account(ofSecret: $0, in: namespace) }
    case volumes: return object().flatMap(claim(ofVolume:))
    default: return nil
    }
  }

  private static func account(ofSecret secret: Value, in namespace: ByteString?) -> Dependency? {
    guard secret.string("type") == tokenType else { return nil }
    let name = secret.string("metadata", "annotations", "kubernetes.io/service-account.name")
    // The UID is empty until the controller has filled the Secret.
    let uid = secret.string("metadata", "annotations", "kubernetes.io/service-account.uid")
    return key(of: .serviceAccounts, namespace: namespace, name: name)
      .map { Dependency(relation: .account, key: $0, uid: uid.isEmpty ? nil : uid) }
  }

  private static func claim(ofVolume volume: Value) -> Dependency? {
    let policy = volume.string("spec", "persistentVolumeReclaimPolicy", or: "Retain")
    let claim = volume[path: "spec", "claimRef"] ?? .emptyObject
    // A reference without a UID only reserves the volume.
    guard policy != "Retain", !claim.string("uid").isEmpty else { return nil }
    return key(
      of: .persistentVolumeClaims, namespace: claim.string("namespace"), name: claim.string("name")
    ).map { Dependency(relation: .claim, key: $0, uid: claim.string("uid")) }
  }
}
