package import KeelsonAPIMachinery
package import KeelsonDependencies
package import KeelsonDocuments
package import KeelsonPrimitives

/// What grouping and filters need of a write, without its objects. It is `traits` in the history API.
package struct WriteTraits: Sendable {
  /// What a write to Helm's record of a release says about the command.
  enum HelmStep: ByteString, Sendable {
    case install, upgrade, rollback, uninstall
    case end
  }

  private static let kindNames: [PastWrite.Kind: ByteString] = [
    .creation: "creation", .modification: "modification", .deletion: "deletion",
    .finalization: "finalization",
  ]

  /// The statuses that a release has while a command runs. Source: `pkg/release` of Helm 3 and 4.
  private static let pendingSteps: [ByteString: HelmStep] = [
    "pending-install": .install, "pending-upgrade": .upgrade, "pending-rollback": .rollback,
    "uninstalling": .uninstall,
  ]

  var kind = PastWrite.Kind.modification
  /// Whether Kubernetes itself has written, and no operator.
  var isControlPlane = false
  var tool: ByteString = ""
  package internal(set) var release: HelmRelease?
  /// Whether the object is Helm's record of that release.
  var isHelmRecord = false
  var helmStep: HelmStep?
  /// Whether only the status or `managedFields` has changed.
  var keepsContent = false
  /// The object's key in the store.
  var key: ByteString = ""
  /// The keys of its owners, and of the Service, claim or account that it goes with.
  var owners: [ByteString] = []
  /// The keys of its Namespace and its CRD.
  var containers: [ByteString] = []
  /// Its labels before the write and after it.
  var labels: [Value] = []

  init() {}

  /// Has only what decides the origin of a write.
  init(originOf write: PastWrite, by author: ChangeAuthor?) {
    kind = write.kind
    tool = write.tool(by: author)
    release = HelmRelease(of: write)
    let name = (write.new ?? write.old)?.string("metadata", "name") ?? ""
    isHelmRecord = release != nil && HelmRelease.isRecord(key: "/" + name)
  }

  package init(of write: PastWrite, at key: Bytes, by author: ChangeAuthor?, _ table: ResourceTable)
  {
    self.init(originOf: write, by: author)
    self.key = ByteString(decoding: key)
    isControlPlane = write.writer == .controller
    helmStep = isHelmRecord ? Self.step(of: write) : nil
    keepsContent = write.changesOnlyStatus

    for case let state? in [write.old, write.new] {
      let own = state[path: "metadata", "labels"] ?? .emptyObject
      if !labels.contains(own) { labels.append(own) }
    }

    guard let object = write.new ?? write.old else { return }
    let namespace = write.type.identity(ofKey: key)?.namespace
    for dependency in Dependency.all(ofManifest: object, write.type, namespace: namespace, table) {
      guard let parent = dependency.key.map({ ByteString(decoding: $0) }) else { continue }
      if dependency.relation == .container {
        containers.append(parent)
      } else {
        owners.append(parent)
      }
    }
  }

  init(_ value: Value) {
    kind = Self.kindNames.first { $0.value == value.string("kind") }?.key ?? .modification
    isControlPlane = value["byControlPlane"] == true
    tool = value.string("tool")
    release = value["release"].map {
      HelmRelease(name: $0.string("name"), namespace: $0.string("namespace"))
    }
    helmStep = HelmStep(rawValue: value.string("helmStep"))
    isHelmRecord = value["helmRecord"] == true
    keepsContent = value["keepsContent"] == true
    key = value.string("key")
    owners = value.list("owners").compactMap(\.string)
    containers = value.list("containers").compactMap(\.string)
    labels = value.list("labels")
  }

  package var value: Value {
    let named = release.map {
      Value.object(["name": .string($0.name), "namespace": .string($0.namespace)])
    }
    return Value.object([
      "containers": .array(containers.map(Value.string)), "key": .string(key),
      "labels": .array(labels), "owners": .array(owners.map(Value.string)), "tool": .string(tool),
    ])
    .with("kind", Self.kindNames[kind].map(Value.string))
    .with("byControlPlane", isControlPlane ? true : nil)
    .with("keepsContent", keepsContent ? true : nil)
    .with("release", named)
    .with("helmRecord", isHelmRecord ? true : nil)
    .with("helmStep", helmStep.map { .string($0.rawValue) })
  }

  /// Whether the write itself shows that Helm has made it, under any of its names.
  var showsHelm: Bool {
    if tool.isEmpty { return isHelmRecord }
    return release != nil && !ClientName.isInteractive(manager: tool) && !tool.hasPrefix("keelson")
  }

  package func matches(_ selector: LabelSelector) -> Bool {
    labels.contains { selector.matches(labels: $0) }
  }

  private static func step(of write: PastWrite) -> HelmStep? {
    let steps = [write.old, write.new].map { record in
      record.flatMap { pendingSteps[$0.string("metadata", "labels", "status")] }
    }
    // Helm writes a pending record again for each hook.
    return steps[0] == steps[1] ? nil : steps[1] ?? .end
  }
}
