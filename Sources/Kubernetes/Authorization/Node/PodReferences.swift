internal import APIMachinery
public import Documents
internal import Kinds
internal import Primitives
internal import Serialization

/// The objects that the node of a pod has to read, since the pod names them.
public struct PodReferences: Sendable {
  /// The pod's node.
  let node: String
  /// The keys of the objects.
  let keys: Set<Bytes>

  static let secrets = ResourceType.known("secrets")
  static let claims = ResourceType.known("persistentvolumeclaims")
  private static let pods = ResourceType.known("pods")
  /// A pod that has it gives its node nothing.
  public static let mirrorAnnotation = PodTemplates.mirrorAnnotation

  /// Where pods name objects of a type.
  private struct Place: Sendable {
    let type: ResourceType
    let path: [String]
    /// The same in stored messages.
    let numbers: [UInt32]

    init(_ type: ResourceType, _ path: String) {
      self.type = type
      self.path = path.split(separator: ".").map(String.init)
      numbers = MessageLookup.numbers(self.path, of: PodReferences.pods)
    }
  }

  private static let places: [Place] = {
    func places(_ name: String, _ paths: [String]) -> [Place] {
      paths.map { Place(.known(name), $0) }
    }
    func containers(_ paths: String...) -> [String] {
      ["containers", "initContainers", "ephemeralContainers"].flatMap { list in
        paths.map { "spec.\(list).\($0)" }
      }
    }
    let mounted = ["cephfs", "cinder", "flexVolume", "iscsi", "rbd", "scaleIO", "storageos"].map {
      "spec.volumes.\($0).secretRef.name"
    }
    return places(
      "secrets",
      containers("env.valueFrom.secretKeyRef.name", "envFrom.secretRef.name") + mounted + [
        "spec.imagePullSecrets.name", "spec.volumes.azureFile.secretName",
        "spec.volumes.csi.nodePublishSecretRef.name", "spec.volumes.projected.sources.secret.name",
        "spec.volumes.secret.secretName",
      ])
      + places(
        "configmaps",
        containers("env.valueFrom.configMapKeyRef.name", "envFrom.configMapRef.name") + [
          "spec.volumes.configMap.name", "spec.volumes.projected.sources.configMap.name",
        ])
      + places("serviceaccounts", ["spec.serviceAccountName", "spec.serviceAccount"])
      + places("persistentvolumeclaims", ["spec.volumes.persistentVolumeClaim.claimName"])
      + places(
        "resourceclaims",
        [
          "spec.resourceClaims.resourceClaimName",
          "status.resourceClaimStatuses.resourceClaimName",
          "status.extendedResourceClaimStatus.resourceClaimName",
        ])
  }()

  // MARK: Stored pods

  private static let form = StoredForm(pods)
  private static let nodeName = NodeName(pods)
  /// `places`, and behind them the names of annotations, and volumes that are made for the pod.
  private static let fields = FieldTree(
    places.map(\.numbers) + [
      MessageLookup.numbers(["metadata", "annotations"], of: pods) + [1],
      MessageLookup.numbers(["spec", "volumes", "ephemeral"], of: pods),
    ])

  /// Nil for a pod without a node.
  /// - Parameter key: that of the pod's record.
  /// - Parameter value: what lies there.
  init?(_ key: Bytes, _ value: Bytes) {
    let node = Self.nodeName.of(value)
    guard !node.isEmpty, let identity = Self.pods.identity(ofKey: key) else { return nil }
    self.node = node
    var keys: Set<Bytes> = []
    var (isMirror, isPlain) = (false, false)
    if let message = Self.form.flatMap({ StoredMessage(value, $0) }) {
      isPlain = true
      Self.fields.visit(value, in: message.content) { place, content in
        switch place - Self.places.count {
        case 0: isMirror = isMirror || value[content].elementsEqual(Self.mirrorAnnotation.utf8)
        case 1: isPlain = false
        default:
          Self.add(
            Self.places[place].type, String(decoding: value[content], as: UTF8.self),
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
    _ type: ResourceType, _ name: String, in namespace: String?, to keys: inout Set<Bytes>
  ) {
    if !name.isEmpty { keys.insert(type.key(namespace: namespace, name: name)) }
  }

  // MARK: Other pods

  /// Whether a kubelet shows a pod of its own.
  public static func isMirror(_ pod: Value) -> Bool {
    pod[path: "metadata", "annotations", mirrorAnnotation] != nil
  }

  private static func keys(_ pod: Value, in namespace: String?) -> Set<Bytes> {
    if isMirror(pod) { return [] }
    var keys: Set<Bytes> = []
    for place in places {
      visit(pod, place.path[...]) { add(place.type, $0, in: namespace, to: &keys) }
    }
    for volume in pod.list("spec", "volumes") where volume["ephemeral"] != nil {
      // It is made for this pod, and named after it.
      let name = pod.text("metadata", "name") + "-" + volume.text("name")
      add(claims, name, in: namespace, to: &keys)
    }
    return keys
  }

  /// Whether a pod names an object of a type.
  public static func has(_ resource: String, in pod: Value) -> Bool {
    var isFound = false
    for place in places where place.type.plural == resource {
      visit(pod, place.path[...]) { if !$0.isEmpty { isFound = true } }
    }
    return isFound
  }

  /// Goes through the texts at the end of a path, in all elements of the lists on the way.
  private static func visit(_ value: Value, _ path: ArraySlice<String>, _ body: (String) -> Void) {
    if let elements = value.elements {
      for element in elements { visit(element, path, body) }
    } else if let name = path.first {
      if let next = value[name] { visit(next, path.dropFirst(), body) }
    } else if let text = value.text {
      body(text)
    }
  }
}

/// The ways to some fields of a message, as a tree: however many they are, each field of the message is looked at once.
private struct FieldTree: Sendable {
  /// Which way ends here, by its place among all.
  private var end: Int?
  /// Where the others go on, by the numbers of fields.
  private var next: [FieldTree?] = []

  private init() {}

  /// - Parameter ways: the numbers of the fields on each way, none of which begins with another one.
  init(_ ways: [[UInt32]]) {
    for (place, way) in ways.enumerated() { add(way[...], place) }
  }

  private mutating func add(_ way: ArraySlice<UInt32>, _ place: Int) {
    guard let number = way.first.map(Int.init) else {
      end = place
      return
    }
    while next.count <= number { next.append(nil) }
    var branch = next[number] ?? FieldTree()
    branch.add(way.dropFirst(), place)
    next[number] = branch
  }

  /// Tells what lies at the ends, in all elements of the lists on the way.
  /// - Parameter range: where the message lies.
  /// - Parameter body: gets the place of the way, and where the field's content lies.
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
