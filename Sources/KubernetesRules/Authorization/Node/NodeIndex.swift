public import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
public import KeelsonPrimitives
internal import KeelsonSerialization

/// Indexes the objects that are bound to each node or referenced by its pods, such as Secrets, PVCs and their PVs.
///
/// It holds only keys, a few hundred bytes per pod. A decision takes two or three lookups. For a Secret that no pod
/// references directly, it takes one per object that the node's pods reference, regardless of the cluster's size.
public struct NodeIndex: ObjectIndex, NodeGraph {
  /// A Pod, or an object of `simpleTypes`, with a `spec.nodeName`.
  private struct BoundObject: Sendable {
    var node: ByteString
    /// The keys of the objects that it references. They share their memory with the keys of `NodeIndex.references`.
    var references: [Bytes]
  }

  /// A PersistentVolume with a `claimRef`.
  private struct Volume: Hashable, Sendable {
    var claim: Bytes
    /// The keys of the Secrets that a node needs to mount the volume.
    var secrets: [Bytes]
  }

  private var boundObjects: [Bytes: BoundObject] = [:]
  /// Reference counts, by node and by object key.
  private var references: [ByteString: [Bytes: Int]] = [:]
  private var volumes: [Bytes: Volume] = [:]
  private var volumesOfClaims: [Bytes: Set<Bytes>] = [:]

  public init() {}

  public static let pods = ResourceType.builtIn("pods")
  private static let persistentVolumes = ResourceType.builtIn("persistentvolumes")
  private static let simpleTypes = [
    "volumeattachments", "resourceslices", "podcertificaterequests",
  ].map(ResourceType.builtIn)

  public static let types = [pods, persistentVolumes] + simpleTypes
  private static let podPrefix = pods.prefix()
  private static let volumePrefix = persistentVolumes.prefix()
  private static let secretPrefix = PodReferences.secrets.prefix()
  private static let nodeNameLookups = simpleTypes.map { (prefix: $0.prefix(), node: NodeName($0)) }

  public mutating func update(_ key: Bytes, _ value: Bytes?) {
    if key.starts(with: Self.podPrefix) {
      let pod = value.flatMap { PodReferences(key, $0) }
      bind(key, to: pod?.node ?? "", referencing: pod?.keys ?? [])
    } else if key.starts(with: Self.volumePrefix) {
      setVolume(key, value.flatMap { StoredValue($0).object }.flatMap(Self.volume))
    } else if let lookup = Self.nodeNameLookups.first(where: { key.starts(with: $0.prefix) }) {
      bind(key, to: value.map(lookup.node.of) ?? "", referencing: [])
    }
  }

  /// - Parameter name: the node's name; empty if the object is unbound or deleted.
  private mutating func bind(_ key: Bytes, to name: ByteString, referencing keys: Set<Bytes>) {
    let (old, node) = (boundObjects[key], name)
    // Most pod updates change only the status.
    if let old, old.node == node, old.references.count == keys.count,
      old.references.allSatisfy(keys.contains)
    {
      return
    }
    let shared = keys.map { Self.count($0, in: &references[node, default: [:]]) }
    boundObjects[key] = name.isEmpty ? nil : BoundObject(node: node, references: shared)
    guard let old else { return }
    for reference in old.references {
      let rest = (references[old.node]?[reference] ?? 1) - 1
      references[old.node]?[reference] = rest == 0 ? nil : rest
    }
    if references[old.node]?.isEmpty ?? false { references[old.node] = nil }
  }

  /// Counts a reference, and returns the dictionary's own copy of its key.
  private static func count(_ key: Bytes, in counts: inout [Bytes: Int]) -> Bytes {
    guard let index = counts.index(forKey: key) else {
      counts[key] = 1
      return key
    }
    counts.values[index] += 1
    return counts.keys[index]
  }

  private mutating func setVolume(_ key: Bytes, _ new: Volume?) {
    if let old = volumes[key] {
      volumesOfClaims[old.claim]?.remove(key)
      if volumesOfClaims[old.claim]?.isEmpty ?? false { volumesOfClaims[old.claim] = nil }
    }
    volumes[key] = new
    if let new { volumesOfClaims[new.claim, default: []].insert(key) }
  }

  /// The PV fields that reference Secrets used by nodes. Secrets used only by controllers are excluded.
  private static let secretReferences: [PersistentVolumeSpec.Field] = [
    \.cephfs?.secretRef, \.cinder?.secretRef, \.flexVolume?.secretRef, \.rbd?.secretRef,
    \.scaleIO?.secretRef, \.iscsi?.secretRef, \.storageos?.secretRef, \.csi?.nodePublishSecretRef,
    \.csi?.nodeStageSecretRef, \.csi?.nodeExpandSecretRef,
  ]

  /// Extracts a PersistentVolume's claim and Secrets; nil if it has no `claimRef`.
  private static func volume(_ object: Value) -> Volume? {
    let spec = PersistentVolume(object).spec
    guard let claim = spec[\.claimRef].map(ObjectReference.init(raw:)) else { return nil }
    let namespace = claim.text(\.namespace)
    var secrets: [Bytes] = []
    func add(_ name: ByteString, in secretNamespace: ByteString) {
      if name.isEmpty { return }
      secrets.append(
        PodReferences.secrets.key(
          namespace: secretNamespace.isEmpty ? namespace : secretNamespace, name: name))
    }
    for field in secretReferences {
      let reference = SecretReference(spec[field] ?? .null)
      add(reference.text(\.name), in: reference.text(\.namespace))
    }
    if let file = spec.azureFile {
      add(file.text(\.secretName), in: file.text(\.secretNamespace))
    }
    return Volume(
      claim: PodReferences.claims.key(namespace: namespace, name: claim.text(\.name)),
      secrets: secrets)
  }

  /// The nodes to which objects are bound.
  package var nodeNames: Set<ByteString> { Set(boundObjects.values.map(\.node)) }

  public func isReferenced(_ key: Bytes, by node: ByteString) -> Bool {
    if boundObjects[key]?.node == node { return true }
    guard let references = references[node] else { return false }
    if references[key] != nil { return true }
    if let volume = volumes[key] { return references[volume.claim] != nil }
    if !key.starts(with: Self.secretPrefix) { return false }
    // One Secret may serve every volume in the cluster, so search from the node's few claims instead.
    return references.keys.contains { claim in
      volumesOfClaims[claim]?.contains { volumes[$0]?.secrets.contains(key) ?? false } ?? false
    }
  }
}

/// Reads `spec.nodeName` from stored objects of one type.
struct NodeName: Sendable {
  private static let path = (\Pod.spec.nodeName).fieldNames
  private let form: StoredForm?
  private let lookup: MessageLookup?

  init(_ type: ResourceType) {
    form = StoredForm(type)
    lookup = MessageLookup(Self.path, of: type)
  }

  /// Returns a stored object's node name, or an empty string if it is unset. Protobuf is only partly decoded.
  func of(_ value: Bytes) -> ByteString {
    if let lookup, let message = form.flatMap({ StoredMessage(value, $0) }) {
      return lookup.text(in: message)
    }
    return Pod(StoredValue(value).object ?? .null).spec.text(\.nodeName)
  }
}
