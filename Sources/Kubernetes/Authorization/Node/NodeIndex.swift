public import APIMachinery
internal import Documents
public import Primitives
internal import Serialization

/// What belongs to each node, and what the pods on it need: Secrets, claims with their volumes, and so on.
///
/// It keeps the names, some hundred bytes for each pod. A decision costs two or three look-ups, and for a Secret that no pod
/// names one for each object that the pods on the node need, however many there are elsewhere.
public struct NodeIndex: ObjectIndex, NodeGraph {
  /// Something that has a node.
  private struct BoundObject: Hashable, Sendable {
    var node: ExactString
    /// The keys of what it needs there.
    var references: Set<Bytes> = []
  }

  /// What a claim has led to.
  private struct Volume: Hashable, Sendable {
    var claim: Bytes
    /// The keys of the Secrets that a node needs to use it.
    var secrets: [Bytes]
  }

  private var boundObjects: [Bytes: BoundObject] = [:]
  /// How many tenants of a node need an object.
  private var references: [ExactString: [Bytes: Int]] = [:]
  private var volumes: [Bytes: Volume] = [:]
  /// The volumes by their claims.
  private var volumesOfClaims: [Bytes: Set<Bytes>] = [:]

  /// Knows of no node.
  public init() {}

  public static let pods = ResourceType.builtIn("pods")
  private static let persistentVolumes = ResourceType.builtIn("persistentvolumes")
  private static let simpleTypes = ["volumeattachments", "resourceslices"].map(ResourceType.builtIn)

  public static let types = [pods, persistentVolumes] + simpleTypes
  private static let podPrefix = pods.prefix()
  private static let volumePrefix = persistentVolumes.prefix()
  private static let secretPrefix = PodReferences.secrets.prefix()
  private static let nodeNameLookups = simpleTypes.map { (prefix: $0.prefix(), node: NodeName($0)) }

  // MARK: What is stored

  public mutating func update(_ key: Bytes, _ value: Bytes?) {
    if key.starts(with: Self.podPrefix) {
      set(
        key,
        value.flatMap { PodReferences(key, $0) }.map {
          BoundObject(node: ExactString($0.node), references: $0.keys)
        }
      )
    } else if key.starts(with: Self.volumePrefix) {
      setVolume(key, value.flatMap { StoredValue($0).object }.flatMap(Self.volume))
    } else if let lookup = Self.nodeNameLookups.first(where: { key.starts(with: $0.prefix) }) {
      let node = value.map(lookup.node.of) ?? ""
      set(key, node.isEmpty ? nil : BoundObject(node: ExactString(node)))
    }
  }

  private mutating func set(_ key: Bytes, _ new: BoundObject?) {
    let old = boundObjects[key]
    // Most changes of pods tell only how they are.
    if old == new { return }
    boundObjects[key] = new
    if let new {
      for reference in new.references {
        references[new.node, default: [:]][reference, default: 0] += 1
      }
    }
    guard let old else { return }
    for reference in old.references {
      let rest = (references[old.node]?[reference] ?? 1) - 1
      references[old.node]?[reference] = rest == 0 ? nil : rest
    }
    if references[old.node]?.isEmpty ?? false { references[old.node] = nil }
  }

  private mutating func setVolume(_ key: Bytes, _ new: Volume?) {
    if let old = volumes[key] {
      volumesOfClaims[old.claim]?.remove(key)
      if volumesOfClaims[old.claim]?.isEmpty ?? false { volumesOfClaims[old.claim] = nil }
    }
    volumes[key] = new
    if let new { volumesOfClaims[new.claim, default: []].insert(key) }
  }

  /// Where volumes name Secrets that nodes need; those for controllers are none of them.
  private static let secretReferences = [
    ("cephfs", "secretRef"), ("cinder", "secretRef"), ("flexVolume", "secretRef"),
    ("rbd", "secretRef"), ("scaleIO", "secretRef"), ("iscsi", "secretRef"),
    ("storageos", "secretRef"), ("csi", "nodePublishSecretRef"), ("csi", "nodeStageSecretRef"),
    ("csi", "nodeExpandSecretRef"),
  ]

  /// Nil if the volume belongs to no claim.
  private static func volume(_ object: Value) -> Volume? {
    guard let claim = object[path: "spec", "claimRef"] else { return nil }
    let namespace = claim.text("namespace")
    var secrets: [Bytes] = []
    func add(_ name: String, in secretNamespace: String) {
      if name.isEmpty { return }
      secrets.append(
        PodReferences.secrets.key(
          namespace: secretNamespace.isEmpty ? namespace : secretNamespace, name: name))
    }
    for (source, field) in secretReferences {
      guard let reference = object[path: "spec", source, field] else { continue }
      add(reference.text("name"), in: reference.text("namespace"))
    }
    if let file = object[path: "spec", "azureFile"] {
      add(file.text("secretName"), in: file.text("secretNamespace"))
    }
    return Volume(
      claim: PodReferences.claims.key(namespace: namespace, name: claim.text("name")),
      secrets: secrets)
  }

  // MARK: Decisions

  public func isReferenced(_ key: Bytes, by node: String) -> Bool {
    let node = ExactString(node)
    if boundObjects[key]?.node == node { return true }
    guard let references = references[node] else { return false }
    if references[key] != nil { return true }
    if let volume = volumes[key] { return references[volume.claim] != nil }
    if !key.starts(with: Self.secretPrefix) { return false }
    // One Secret may serve all volumes that there are, of which a node uses few.
    return references.keys.contains { claim in
      volumesOfClaims[claim]?.contains { volumes[$0]?.secrets.contains(key) ?? false } ?? false
    }
  }
}

/// Where objects of a type say their node.
struct NodeName: Sendable {
  private static let path = ["spec", "nodeName"]
  private let form: StoredForm?
  private let lookup: MessageLookup?

  init(_ type: ResourceType) {
    form = StoredForm(type)
    lookup = MessageLookup(Self.path, of: type)
  }

  /// What the object of a record says; empty if it has none. Of protobuf nothing else is read.
  func of(_ value: Bytes) -> String {
    if let lookup, let message = form.flatMap({ StoredMessage(value, $0) }) {
      return lookup.text(in: message)
    }
    return StoredValue(value).object?.text("spec", "nodeName") ?? ""
  }
}
