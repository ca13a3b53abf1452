internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
public import KeelsonDocuments
internal import KeelsonKinds
public import KeelsonPrimitives
internal import KeelsonSerialization

/// The objects that a pod references, which its node is therefore allowed to read.
public struct PodReferences: Sendable {
  let node: ByteString
  let keys: Set<Bytes>

  static let secrets = ResourceType.builtIn("secrets")
  static let claims = ResourceType.builtIn("persistentvolumeclaims")
  private static let pods = ResourceType.builtIn("pods")
  /// The annotation of mirror pods, whose references grant the node no access.
  public static let mirrorAnnotation = PodTemplates.mirrorAnnotation

  /// A pod field that references objects of one type.
  private struct ReferencePath: Sendable {
    let type: ResourceType
    let path: [ByteString]
    /// The path as protobuf field numbers.
    let numbers: [UInt32]

    init(_ type: ResourceType, _ path: [ByteString]) {
      self.type = type
      self.path = path
      numbers = MessageLookup.numbers(self.path, of: PodReferences.pods)
    }
  }

  private static let referencePaths: [ReferencePath] = {
    func referencePaths(_ name: ByteString, _ paths: [[ByteString]]) -> [ReferencePath] {
      paths.map { ReferencePath(.builtIn(name), $0) }
    }
    // The names of a path omit its indices, so `[0]` stands for every element.
    func pod(_ fields: Pod.Field...) -> [[ByteString]] { fields.map { $0.fieldNames } }
    func containers(_ fields: Container.Field...) -> [[ByteString]] {
      pod(\.spec.containers, \.spec.initContainers, \.spec.ephemeralContainers).flatMap { list in
        fields.map { list + $0.fieldNames }
      }
    }
    func volumes(_ fields: Volume.Field...) -> [[ByteString]] {
      fields.map { (\Pod.spec.volumes).fieldNames + $0.fieldNames }
    }
    var secrets = containers(\.env[0].valueFrom?.secretKeyRef?.name, \.envFrom[0].secretRef?.name)
    secrets += pod(\.spec.imagePullSecrets[0].name)
    secrets += volumes(
      \.cephfs?.secretRef?.name, \.cinder?.secretRef?.name, \.flexVolume?.secretRef?.name,
      \.iscsi?.secretRef?.name, \.rbd?.secretRef?.name, \.scaleIO?.secretRef?.name,
      \.storageos?.secretRef?.name, \.azureFile?.secretName, \.csi?.nodePublishSecretRef?.name,
      \.projected?.sources[0].secret?.name, \.secret?.secretName)
    var maps = containers(
      \.env[0].valueFrom?.configMapKeyRef?.name, \.envFrom[0].configMapRef?.name)
    maps += volumes(\.configMap?.name, \.projected?.sources[0].configMap?.name)
    let devices = pod(
      \.spec.resourceClaims[0].resourceClaimName,
      \.status.resourceClaimStatuses[0].resourceClaimName,
      \.status.extendedResourceClaimStatus?.resourceClaimName)
    return referencePaths("secrets", secrets) + referencePaths("configmaps", maps)
      + referencePaths("serviceaccounts", pod(\.spec.serviceAccountName, \.spec.serviceAccount))
      + referencePaths("persistentvolumeclaims", volumes(\.persistentVolumeClaim?.claimName))
      + referencePaths("resourceclaims", devices)
  }()

  private static let form = StoredForm(pods)
  private static let nodeName = NodeName(pods)
  /// `referencePaths`, followed by the annotation keys and the ephemeral volumes.
  private static let fields = FieldTree(
    referencePaths.map(\.numbers) + [
      MessageLookup.numbers((\Pod.metadata.annotations).fieldNames, of: pods) + [1],
      MessageLookup.numbers((\Pod.spec.volumes[0].ephemeral).fieldNames, of: pods),
    ])

  /// Reads a stored pod. Returns nil if the pod is not scheduled.
  init?(_ key: Bytes, _ value: Bytes) {
    let node = Self.nodeName.of(value)
    guard !node.isEmpty, let identity = Self.pods.identity(ofKey: key) else { return nil }
    self.node = node
    var keys: Set<Bytes> = []
    var (isMirror, isPlain) = (false, false)
    if let message = Self.form.flatMap({ StoredMessage(value, $0) }) {
      isPlain = true
      Self.fields.visit(value, in: message.content) { index, content in
        switch index - Self.referencePaths.count {
        case 0: isMirror = isMirror || value[content].elementsEqual(Self.mirrorAnnotation.utf8)
        case 1: isPlain = false
        default:
          Self.add(
            Self.referencePaths[index].type, ByteString(decoding: value[content]),
            in: identity.namespace, to: &keys)
        }
      }
    }
    if !isPlain {
      keys = StoredValue(value).object.map { Self.keys($0, in: identity.namespace) } ?? []
    }
    self.keys = isMirror ? [] : keys
  }

  private static func add(
    _ type: ResourceType, _ name: ByteString, in namespace: ByteString?, to keys: inout Set<Bytes>
  ) {
    if !name.isEmpty { keys.insert(type.key(namespace: namespace, name: name)) }
  }

  public static func isMirror(_ pod: Value) -> Bool {
    pod.metadata[\.annotations]?[mirrorAnnotation] != nil
  }

  package static func keys(_ pod: Value, in namespace: ByteString?) -> Set<Bytes> {
    if isMirror(pod) { return [] }
    var keys: Set<Bytes> = []
    for reference in referencePaths {
      visit(pod, reference.path[...]) { add(reference.type, $0, in: namespace, to: &keys) }
    }
    for volume in Pod(pod).spec.volumes where volume[\.ephemeral] != nil {
      // The PVC of an ephemeral volume is named after the pod and the volume.
      let name = pod.metadata.text(\.name) + "-" + volume.text(\.name)
      add(claims, name, in: namespace, to: &keys)
    }
    return keys
  }

  /// Whether a pod references any object of a resource.
  public static func has(_ resource: ByteString, in pod: Value) -> Bool {
    var isFound = false
    for reference in referencePaths where reference.type.plural == resource {
      visit(pod, reference.path[...]) { if !$0.isEmpty { isFound = true } }
    }
    return isFound
  }

  /// Calls `body` with each string at `path`, descending into every element of the lists along it.
  private static func visit(
    _ value: Value, _ path: ArraySlice<ByteString>, _ body: (ByteString) -> Void
  ) {
    if let elements = value.elements {
      for element in elements { visit(element, path, body) }
    } else if let name = path.first {
      if let next = value[name] { visit(next, path.dropFirst(), body) }
    } else if let text = value.string {
      body(text)
    }
  }
}

/// A trie of protobuf field paths, which finds all of them in one pass over a message.
private struct FieldTree: Sendable {
  /// The index of the path that ends at this node.
  private var end: Int?
  /// The children, indexed by field number.
  private var next: [FieldTree?] = []

  private init() {}

  /// Builds the trie from paths of field numbers. No path may be a prefix of another.
  init(_ paths: [[UInt32]]) {
    for (index, path) in paths.enumerated() { add(path[...], index) }
  }

  private mutating func add(_ path: ArraySlice<UInt32>, _ index: Int) {
    guard let number = path.first.map(Int.init) else {
      end = index
      return
    }
    while next.count <= number { next.append(nil) }
    var branch = next[number] ?? FieldTree()
    branch.add(path.dropFirst(), index)
    next[number] = branch
  }

  /// Calls `body` with the path index and the content range of each matching field of the message in `range`.
  func visit(_ bytes: Bytes, in range: Range<Int>, _ body: (Int, Range<Int>) -> Void) {
    var position = range.lowerBound
    while position < range.upperBound,
      let field = try? bytes.span.field(&position, until: range.upperBound)
    {
      let number = Int(field.tag >> 3)
      guard number < next.count, let branch = next[number] else { continue }
      if let end = branch.end {
        body(end, field.content)
      } else {
        branch.visit(bytes, in: field.content, body)
      }
    }
  }
}
