internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonKinds
internal import KeelsonPrimitives
internal import KeelsonRequests
internal import KeelsonSerialization

/// Keeps a local APIService for each served group version, and reports the availability of the others.
struct APIServiceController: ObjectController {
  static let names = ["apiservices"]
  static let isPartOfAPIServer = true

  private static let type = ResourceType.builtIn("apiservices")
  private static let label = "kube-aggregator.kubernetes.io/automanaged"
  /// The `versionPriority` of the built-in versions for which it is not 15.
  private static let versionPriorities: [ByteString: Int64] = [
    "v1.": 1, "v2.autoscaling": 30, "v1.resource.k8s.io": 21, "v1.flowcontrol.apiserver.k8s.io": 21,
  ]

  /// The built-in groups that an older kube-apiserver on the same store does not serve. It removes an
  /// APIService with the label "onstart" only once, and one that returns then breaks its discovery.
  private static let recentGroups: Set<ByteString> = ["storagemigration.k8s.io"]

  /// The versions that have an APIService, by group.
  private var stored: [ByteString: Set<ByteString>] = [:]

  private static func key(_ group: ByteString, _ version: ByteString) -> Bytes {
    type.key(namespace: nil, name: "\(version).\(group)")
  }

  /// Splits the name of an APIService (`VERSION.GROUP`) or of a CRD (`PLURAL.GROUP`).
  private static func split(_ key: Bytes, _ type: ResourceType) -> (
    first: ByteString, group: ByteString
  )? {
    guard let name = type.identity(ofKey: key)?.name, let dot = name.firstIndex(of: ".") else {
      return nil
    }
    return (ByteString(name[..<dot]), ByteString(name[dot...].dropFirst()))
  }

  func watches(_ type: ResourceType) -> Bool {
    type.isA(Self.type) || type.isA(.customResourceDefinitions)
  }

  func begin(_ queue: inout WorkQueue) {
    for (group, versions) in [("", ["v1"])] + ResourceTable.kubernetes.servedGroups {
      for version in versions { queue.add(Self.key(group, version)) }
    }
  }

  mutating func observe(_ object: ObservedObject, _ queue: inout WorkQueue) {
    queue.add(object.key)
    guard let (version, group) = Self.split(object.key, Self.type) else { return }
    var versions = stored[group] ?? []
    if object.record == nil { versions.remove(version) } else { versions.insert(version) }
    stored[group] = versions.isEmpty ? nil : versions
  }

  mutating func reconcile(_ key: Bytes, in view: some StoreView, _ pass: inout ControllerPass)
    throws(StoreFailure)
  {
    if let group = Self.split(key, .customResourceDefinitions)?.group {
      let versions = (stored[group] ?? []).union(
        view.kinds.types(inGroup: group).flatMap(\.versions))
      return pass.enqueue(versions.sorted().map { Self.key(group, $0) })
    }
    guard let (version, group) = Self.split(key, Self.type) else { return }
    let isServed =
      group != Self.type.group && !view.kinds.served(group: group, version: version).isEmpty
    guard let record = try view.record(key) else {
      if isServed { pass.create(Self.type, in: nil, Self.local(group, version)) }
      return
    }
    guard let object = try? record.object(Self.type, in: Self.type.storageVersion) else { return }
    if APIService(object).spec[\.service] != nil {
      var state = ExtensionAvailability.notProxied
      if let extensions = pass.extensions {
        pass.requeue(after: 1)
        guard let known = extensions.availability(ofAPIService: "\(version).\(group)") else {
          return
        }
        state = known
      }
      var conditions = StatusConditions(of: object, time: pass.time)
      conditions.set("Available", state == .passed, state.reason, state.message)
      let described = conditions.applied(to: object)
      if described != object { pass.replace("status", Self.type, described) }
    } else if !isServed, object.metadata[\.labels]?[Self.label] != nil {
      pass.delete(record, Self.type, .background)
    }
  }

  private static func local(_ group: ByteString, _ version: ByteString) -> Value {
    let name = "\(version).\(group)"
    let isBuiltIn = !ResourceTable.kubernetes.served(group: group, version: version).isEmpty
    return APIService {
      ($0.apiVersion, $0.kind, $0.metadata.name) = (type.storageVersion, type.kind, name)
      $0.metadata.labels = [label: isBuiltIn && !recentGroups.contains(group) ? "onstart" : "true"]
      ($0.spec.group, $0.spec.version) = (group, version)
      $0.spec.groupPriorityMinimum =
        isBuiltIn ? ResourceTable.groupPriorities[group] ?? 1_000 : 1_000
      $0.spec.versionPriority = isBuiltIn ? versionPriorities[name] ?? 15 : 100
    }.raw
  }
}
