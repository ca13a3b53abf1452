internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives
internal import KeelsonRequests

/// A built-in admission plugin. It can read only the records whose keys it requires.
protocol AdmissionPlugin: Sendable {
  /// The name in flags; nil for a check that the lists of plugins do not switch.
  var name: AdmissionPluginName? { get }
  /// The resources that the plugin handles; nil for all.
  var resources: [ResourceType]? { get }

  /// The subresources whose creates it handles. "" is the object itself, and "*" everything.
  var creates: [ByteString] { get }
  func requiredKeys(for object: Value, _ target: WriteTarget, mayChange: Bool) -> [Bytes]
  func mutate(_ object: inout Value, _ chain: AdmissionChain) throws(APIError)
  /// Returns warnings, or throws to reject the request.
  func validate(_ object: Value, _ chain: AdmissionChain) throws(APIError) -> [ByteString]

  /// The subresources whose updates it handles, in the notation of `creates`.
  var updates: [ByteString] { get }
  func requiredKeys(forUpdateOf target: WriteTarget, _ subresource: ByteString) -> [Bytes]
  /// Checks an update as it was sent, including the fields that its subresource ignores.
  func checkUpdate(_ sent: Value, replacing old: Value, _ chain: AdmissionChain) throws(APIError)
  func mutate(
    _ object: inout Value, replacing old: Value, _ subresource: ByteString, _ chain: AdmissionChain)
  func validate(
    _ object: Value, replacing old: Value, _ subresource: ByteString, _ chain: AdmissionChain
  ) throws(APIError) -> [ByteString]

  func checkDeletion(_ chain: AdmissionChain) throws(APIError)
}

extension AdmissionPlugin {
  var creates: [ByteString] { [""] }
  func requiredKeys(for object: Value, _ target: WriteTarget, mayChange: Bool) -> [Bytes] { [] }
  func mutate(_ object: inout Value, _ chain: AdmissionChain) throws(APIError) {}
  func validate(_ object: Value, _ chain: AdmissionChain) throws(APIError) -> [ByteString] { [] }

  var updates: [ByteString] { [] }
  func requiredKeys(forUpdateOf target: WriteTarget, _ subresource: ByteString) -> [Bytes] { [] }
  func checkUpdate(_ sent: Value, replacing old: Value, _ chain: AdmissionChain) throws(APIError) {}
  func mutate(
    _ object: inout Value, replacing old: Value, _ subresource: ByteString, _ chain: AdmissionChain
  ) {}
  func validate(
    _ object: Value, replacing old: Value, _ subresource: ByteString, _ chain: AdmissionChain
  ) throws(APIError) -> [ByteString] { [] }

  func checkDeletion(_ chain: AdmissionChain) throws(APIError) {}
}

extension PodSpec {
  func containers(in list: PartialKeyPath<PodSpec>) -> ListView<Container> {
    ListView(raw: self[list] ?? .null)
  }

  /// The containers of each list, in the order in which they start.
  var containersByList: [ListView<Container>] {
    [initContainers, containers, containers(in: \.ephemeralContainers)]
  }
}

extension Value {
  /// Modifies `spec`, if present. It is removed from the object during the change, to avoid a copy-on-write.
  mutating func withSpec(_ change: (inout PodSpec) throws(APIError) -> Void) throws(APIError) {
    var pod = Pod(self)
    var spec = pod.spec
    guard case .object = spec.raw else { return }
    self = .null
    pod.spec = PodSpec()
    defer {
      pod.spec = spec
      self = pod.raw
    }
    try change(&spec)
  }
}
