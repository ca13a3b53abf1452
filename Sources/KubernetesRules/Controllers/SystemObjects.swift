internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives
internal import KeelsonRegistry
internal import KeelsonSerialization

/// Creates the objects that every cluster has, and recreates them if they are deleted.
struct SystemObjects: ObjectController {
  static let names = ["system-objects"]
  static let isPartOfAPIServer = true

  struct Item: Sendable {
    var type: ResourceType
    var namespace: ByteString?
    var object: Value
    /// The fields that are restored if a client changes them.
    var enforced: Value?

    var key: Bytes { type.key(namespace: namespace, name: object.metadata.text(\.name)) }
  }

  static let endpointKeys = ["endpoints", "endpointslices"].map(serviceKey)
  static let serviceKeys = [serviceKey("services")] + endpointKeys

  private let cluster: ClusterDescription
  private let keys = Set(orderedKeys)

  /// The keys of all system objects, in dependency order.
  static let orderedKeys =
    always.map(\.key) + [authenticationKey, tokenTrackingKey] + serviceKeys

  init(_ cluster: ClusterDescription) { self.cluster = cluster }

  private static func serviceKey(_ resource: ByteString) -> Bytes {
    ResourceType.builtIn(resource).key(namespace: "default", name: "kubernetes")
  }

  func watches(_ type: ResourceType) -> Bool { keys.contains { $0.starts(with: type.prefix()) } }

  func begin(_ queue: inout WorkQueue) { for key in Self.orderedKeys { queue.add(key) } }

  func isAffected(by object: ObservedObject) -> Bool { keys.contains(object.key) }

  mutating func observe(_ object: ObservedObject, _ queue: inout WorkQueue) {
    if keys.contains(object.key) { queue.add(object.key) }
  }

  mutating func reconcile(
    _ key: Bytes, in view: some StoreView, _ pass: inout ControllerPass
  ) throws(StoreFailure) {
    var items = Self.serviceKeys.contains(key) ? try service(in: view) : Self.always
    if key == Self.authenticationKey { items = Self.authentication(cluster, try view.record(key)) }
    if key == Self.tokenTrackingKey { items = [Self.tokenTracking(since: pass.time)] }
    guard let item = items.first(where: { $0.key == key }) else { return }
    guard let record = try view.record(key) else {
      return pass.create(item.type, in: item.namespace, item.object)
    }
    guard let enforced = item.enforced,
      let object = try? record.object(item.type, in: item.type.apiVersion(item.type.versions[0])),
      !Self.holds(object, enforced)
    else { return }
    pass.patch(record, item.type, enforced)
  }

  /// Whether `value` contains all of `wanted`. The recursion depth is bounded by `wanted`.
  private static func holds(_ value: Value?, _ wanted: Value) -> Bool {
    switch (value, wanted) {
    case (.object(let object)?, .object(let wanted)):
      wanted.members.allSatisfy { holds(object[$0.name], $0.value) }
    case (.array(let elements)?, .array(let wanted)):
      elements.count == wanted.count && zip(elements, wanted).allSatisfy { holds($0, $1) }
    default: value == wanted
    }
  }

  /// The objects that do not depend on the cluster's settings.
  static let always =
    namespaceNames.map { Item(type: .namespaces, object: named($0)) } + priorityClasses

  static let namespaceNames = ["default", "kube-system", "kube-public", "kube-node-lease"]

  private static let tokenTrackingKey = tokenTracking(since: "").key

  /// Tells kube-controller-manager since which day the Secrets of tokens show when they were last used.
  private static func tokenTracking(since time: Value) -> Item {
    var object = ConfigMap(named("kube-apiserver-legacy-service-account-token-tracking"))
    object.data = ["since": ByteString((time.string ?? "").prefix(10))]
    return Item(type: .builtIn("configmaps"), namespace: "kube-system", object: object.raw)
  }

  private static var priorityClasses: [Item] {
    func item(_ name: ByteString, _ value: Int64, _ description: ByteString) -> Item {
      var object = PriorityClass(named(name))
      (object.value, object.description) = (value, description)
      return Item(type: .priorityClasses, object: object.raw)
    }
    return [
      item(
        "system-node-critical", 2_000_001_000,
        "Used for system critical pods that must not be moved from their current node."),
      item(
        "system-cluster-critical", 2_000_000_000,
        "Used for system critical pods that must run in the cluster, but can be moved to another "
          + "node if necessary."),
    ]
  }

  /// Returns the `kubernetes` Service with its Endpoints and EndpointSlice.
  private func service(in view: some StoreView) throws(StoreFailure) -> [Item] {
    let serviceAddress = try ServiceRanges(in: view, cluster.serviceRanges).kubernetesAddress
    func item<View: ObjectView>(
      _ name: ByteString, labels: MapView<ByteString>, _ enforced: View,
      initially: (inout View) -> Void = { _ in }
    ) -> Item {
      var object = enforced.changed(initially).raw
      (object.metadata.name, object.metadata.labels) = ("kubernetes", labels)
      return Item(
        type: .builtIn(name), namespace: "default", object: object, enforced: enforced.raw)
    }
    let port = EndpointPort {
      ($0.name, $0.port, $0.protocol) = ("https", cluster.serverPort, .tcp)
    }
    var listened = port.as(ServicePort.self)
    (listened.port, listened.targetPort) = (443, .integer(cluster.serverPort))
    let service = item(
      "services", labels: ["component": "apiserver", "provider": "kubernetes"],
      Service { ($0.spec.type, $0.spec.ports) = (.clusterIP, [listened]) }
    ) {
      $0.spec.clusterIP = serviceAddress
      ($0.spec.ipFamilyPolicy, $0.spec.sessionAffinity) = (.singleStack, .noneValue)
    }
    let isVersion6 = serviceAddress.contains(":")
    // A Service has one target port for all its endpoints.
    let members = try view.records(below: ServerRecord.prefix).compactMap { ServerRecord($0.value) }
      .filter { $0.port == cluster.serverPort }
    let addresses = Set(cluster.serverAddresses + members.map(\.address))
      .filter { $0.contains(":") == isVersion6 }.sorted()
    if addresses.isEmpty { return [service] }
    let subset = EndpointSubset {
      $0.addresses = ListView(addresses.map { address in EndpointAddress { $0.ip = address } })
      $0.ports = [port]
    }
    let endpoints = addresses.map { address in
      Endpoint { ($0.addresses, $0.conditions.ready) = ([address], true) }
    }
    return [
      service,
      item(
        "endpoints", labels: ["endpointslice.kubernetes.io/skip-mirror": "true"],
        Endpoints { $0.subsets = [subset] }),
      item(
        "endpointslices", labels: ["kubernetes.io/service-name": "kubernetes"],
        EndpointSlice { ($0.endpoints, $0.ports.values) = (ListView(endpoints), [port.raw]) },
        initially: { $0.addressType = isVersion6 ? .ipv6 : .ipv4 }),
    ]
  }

  private static func named(_ name: ByteString) -> Value {
    GenericObject { $0.metadata.name = name }.raw
  }
}
