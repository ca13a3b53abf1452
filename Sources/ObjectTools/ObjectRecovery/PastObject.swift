package import KeelsonAPIMachinery
internal import KeelsonControllers
internal import KeelsonDependencies
internal import KeelsonDocuments
internal import KeelsonKinds
internal import KeelsonPrimitives
package import KeelsonSerialization

/// An object as it was.
package struct PastObject: Sendable {
  /// Keeps a halted object until the recovery overwrites it, also after an interruption.
  static let haltFinalizer = "keelson.dev/undo"

  package let type: ResourceType
  package internal(set) var record: StoredRecord
  /// Nil if the value cannot be decoded, for example because it is encrypted.
  let metadata: ObjectMetadata?
  /// Whether the user named it, and not its owner, its namespace or a selector.
  var isNamed = false
  /// The UID that its Namespace had then, if that is known.
  var namespaceUID: ByteString?

  init(_ record: StoredRecord, of type: ResourceType) {
    self.type = type
    self.record = record
    metadata = ObjectMetadata(record.value)
  }

  var key: Bytes { record.key }
  var isContainer: Bool { type.isContainer }
  var name: ByteString { type.identity(ofKey: key)?.name ?? "" }
  var namespace: ByteString? { type.identity(ofKey: key)?.namespace }
  var title: ByteString { type.title(of: name) }
  var fullTitle: ByteString { title + (namespace.map { " in \($0)" } ?? "") }

  var namespaceKey: Bytes? {
    namespace.map { ResourceType.namespaces.key(namespace: nil, name: $0) }
  }

  var crdKey: Bytes? {
    guard type.isCustom else { return nil }
    return ResourceType.customResourceDefinitions.key(namespace: nil, name: type.qualifiedName)
  }

  /// The keys of its owners, its containers and its companion.
  func parentKeys(_ table: ResourceTable) -> [Bytes] {
    DependencyNode(record, table)?.dependencies.compactMap(\.key) ?? []
  }

  /// The key of the ServiceAccount as which a Pod or a workload runs.
  var accountKey: Bytes? {
    guard !type.isCustom, let pod = record.object.flatMap(PodTemplates.pod(in:))?.pod else {
      return nil
    }
    let name = pod.string("spec", "serviceAccountName")
    return ResourceType.serviceAccounts.key(
      namespace: namespace, name: name.isEmpty ? "default" : name)
  }

  /// The finalizers of operators. Those of Kubernetes clean nothing up outside the store.
  var operatorFinalizers: [ByteString] {
    (metadata?.finalizers ?? []).filter { name in
      let domain = name.prefix { $0 != "/" }
      let protectsClaim = type.isA(.persistentVolumeClaims) && domain.hasSuffix(".kubernetes.io")
      let isBuiltIn =
        domain == "kubernetes.io" || domain == "batch.kubernetes.io"
        || [CRDFinalizer.finalizer, "orphan", "foregroundDeletion"].contains(name)
      return !isBuiltIn && !protectsClaim && name != Self.haltFinalizer
    }
  }

  /// Whether controllers create it again if it is needed, so that an undo neither brings it back nor
  /// deletes it.
  var isLeftToControllers: Bool {
    // A new ServiceAccount would have another UID, and its tokens would be invalid.
    guard !type.isA(.serviceAccounts), let object = record.object else { return false }
    if RuntimeState.isAutomatic(object, type) { return true }
    // Without this policy, Kubernetes erases the held volumes.
    if type.group == ResourceType.validatingAdmissionPolicies.group, name == VolumeHoldPolicy.name {
      return true
    }
    // These only show what the backup jobs have done.
    let records: [ByteString] = ["backups.keelson.dev", "restoredrills.keelson.dev"]
    if records.contains(type.qualifiedName) { return true }

    // A Job would run again. A claim that a pod owns is its scratch space.
    let owners = metadata?.owners ?? []
    let isOfPods = owners.allSatisfy { $0.kind == ResourceType.pods.kind }
    return !owners.isEmpty && (type.isDerived || type.qualifiedName == "jobs.batch" || isOfPods)
  }

  /// The key of a volume's claim.
  var claimKey: Bytes? { type.isVolume ? Volume(record)?.claimKey : nil }

  /// The key of a claim's volume.
  var volumeKey: Bytes? {
    guard type.isA(.persistentVolumeClaims) else { return nil }
    let name = record.object?.string("spec", "volumeName") ?? ""
    return name.isEmpty || name.hasSuffix("/") ? nil : Volume.type.key(namespace: nil, name: name)
  }
}

extension StoredRecord {
  var isEncrypted: Bool { value.starts(with: "k8s:enc:".utf8) }
  var object: Value? { StoredValue(value).object }
  var uid: ByteString? { ObjectMetadata(value)?.uid }
  var isTerminating: Bool { ObjectMetadata(value)?.isDeleted == true }
  /// Whether a recovery keeps it terminating, until that overwrites it.
  var isHalted: Bool {
    ObjectMetadata(value)?.finalizers.contains(PastObject.haltFinalizer) == true
  }

  /// Whether it can be encoded again without losing a field of a later Kubernetes.
  var isWhollyKnown: Bool { StoredValue(value).issues.isEmpty }

  /// The `creationTimestamp`, whose text sorts by time.
  var creation: ByteString? { object?[path: "metadata", "creationTimestamp"]?.string }
}

extension ResourceType {
  /// Whether its objects are only true for their time, as Events and Leases are.
  var isTransient: Bool { isEvent || isA(.leases) }

  var isClaimOrVolume: Bool { isVolume || isA(.persistentVolumeClaims) }
}

extension ResourceTable {
  func title(ofKey key: Bytes?) -> ByteString {
    guard let key, let type = type(ofKey: key) else { return "" }
    return type.title(of: type.identity(ofKey: key)?.name ?? "")
  }
}
