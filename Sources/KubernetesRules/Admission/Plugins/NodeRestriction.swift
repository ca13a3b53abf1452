internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonAuthorization
internal import KeelsonCertificates
internal import KeelsonDocuments
internal import KeelsonKinds
internal import KeelsonPrimitives
internal import KeelsonRequests

/// Limits a kubelet's writes to its own node and pods, regardless of its RBAC roles.
///
/// Source: "NodeRestriction" in https://kubernetes.io/docs/reference/access-authn-authz/admission-controllers. The
/// error messages match kube-apiserver's.
struct NodeRestriction: Sendable {
  let node: ByteString
  private let target: WriteTarget
  private let subresource: ByteString

  /// Creates the restriction for a kubelet's write; nil if the user is not a kubelet.
  init?(_ chain: AdmissionChain) {
    guard let node = chain.target.options.requester.node else { return nil }
    self.node = node
    target = chain.target
    subresource = chain.subresource ?? ""
  }

  var title: ByteString { "node \(GoText.quoted(node))" }

  private func forbidden(_ message: ByteString) -> APIError { target.denial(message) }

  func checkCreation(_ object: Value, _ chain: AdmissionChain) throws(APIError) {
    try check(.create)
    switch target.type {
    case .pods where subresource == "eviction": try checkEviction(of: chain.currentObject())
    case .pods: try checkPod(object, chain.object(.nodes, node))
    case .serviceAccounts where subresource == "token":
      try NodeTokenRules(node: node, chain: chain).check(AuthenticationV1TokenRequest(object).spec)
    case .nodes:
      if Node(object).spec[\.configSource] != nil {
        throw forbidden("\(title) is not allowed to create pods with a non-nil configSource")
      }
      let labels = forbiddenLabels(object, replacing: .emptyObject)
      if labels.isEmpty { return }
      throw forbidden("\(title) is not allowed to set the following labels: \(labels)")
    case .resourceSlices: try checkSlice(object, "create")
    case .certificateSigningRequests: try checkRequest(SigningRequest(object))
    case .podCertificateRequests:
      try checkPodCertificateRequest(PodCertificateRequest(object).spec, chain)
    default: return
    }
  }

  /// Checks that the kubelet may make an update. `new` is as sent, including fields that the subresource ignores.
  func checkUpdate(_ new: Value, replacing old: Value) throws(APIError) {
    try check(.update)
    switch target.type {
    case .pods: try checkStatus(ofPod: new, replacing: old)
    case .nodes: try checkNode(new, replacing: old)
    case .persistentVolumeClaims:
      if target.isSame(Self.withoutKubeletFields(new), Self.withoutKubeletFields(old)) { return }
      throw forbidden(
        "\(title) is not allowed to update fields other than status.quantity and status.conditions")
    default: return
    }
  }

  func checkDeletion(of old: Value) throws(APIError) {
    try check(.delete)
    switch target.type {
    case .pods:
      if isOnNode(old) { return }
      throw forbidden("\(title) can only delete pods with spec.nodeName set to itself")
    case .resourceSlices: try checkSlice(old, "delete")
    default: return
    }
  }

  private func checkEviction(of pod: Value?) throws(APIError) {
    guard let pod else { throw NodeRules.missing(.pods, target.name) }
    if isOnNode(pod) { return }
    throw forbidden("node \(node) can only evict pods with spec.nodeName set to itself")
  }

  /// Runs the checks that do not depend on the object's contents.
  private func check(_ operation: AdmissionAttributes.Operation) throws(APIError) {
    if node.isEmpty { throw forbidden(NodeRules.namelessMessage) }
    switch target.type {
    case .pods:
      if !["", "status", "eviction"].contains(subresource) {
        throw forbidden(
          "unexpected pod subresource \(GoText.quoted(subresource)), only 'status' and 'eviction' are allowed"
        )
      }
      if subresource.isEmpty, operation == .update {
        throw forbidden(
          "unexpected operation \"UPDATE\", \(title) can only create and delete mirror pods")
      }
    case .nodes:
      if target.name == node { return }
      throw forbidden("\(title) is not allowed to modify node \(GoText.quoted(target.name))")
    case .persistentVolumeClaims:
      if subresource != "status" { throw forbidden("may only update PVC status") }
    case .leases:
      if target.namespace != NodeRules.leases { throw forbidden(NodeRules.leasesMessage) }
      if target.name != node {
        throw forbidden(NodeRules.errorMessage(aboutNameOf: "node lease"))
      }
    case .podCertificateRequests:
      if operation != .create { throw forbidden("\(title) can only create PodCertificateRequests") }
    case .csiNodes:
      if target.name != node {
        throw forbidden(NodeRules.errorMessage(aboutNameOf: "CSINode"))
      }
    default: return
    }
  }

  // MARK: Pods

  private func isOnNode(_ object: Value) -> Bool { Pod(object).spec.text(\.nodeName) == node }

  /// A kubelet may create only mirror pods for its own node, and they must not reference other objects.
  private func checkPod(_ pod: Value, _ owner: Value?) throws(APIError) {
    if !PodReferences.isMirror(pod) {
      throw forbidden(
        "pod does not have \(GoText.quoted(PodReferences.mirrorAnnotation)) annotation, \(title) can only create "
          + "mirror pods")
    }
    let only = "\(title) can only create pods with"
    if !isOnNode(pod) { throw forbidden("\(only) spec.nodeName set to itself") }
    let owners = pod.metadata.ownerReferences
    if owners.count > 1 { throw forbidden("\(only) a single owner reference set to itself") }
    guard let reference = owners.first, reference.apiVersion == "v1",
      reference.kind == "Node", reference.text(\.name) == node
    else { throw forbidden("\(only) an owner reference set to itself") }
    if reference.controller != true {
      throw forbidden("\(only) a controller owner reference set to itself")
    }
    if reference.blockOwnerDeletion == true {
      throw forbidden("\(title) must not set blockOwnerDeletion on an owner reference")
    }
    guard let owner else { throw NodeRules.missing(.nodes, node) }
    let uid = owner.metadata.text(\.uid)
    if uid != reference.text(\.uid) {
      throw forbidden("node \(node) UID mismatch: expected \(reference.text(\.uid)) got \(uid)")
    }
    if let reference = Self.reference(in: pod) {
      throw forbidden("\(title) can not create pods that reference \(reference)")
    }
  }

  /// Volume types that reference objects, as errors name them. ConfigMaps and Secrets are checked separately.
  private static let volumes: KeyValuePairs<Volume.Field, ByteString> = [
    \.csi: "csidrivers (via CSI volumes)", \.glusterfs: "endpoints (via glusterFS volumes)",
    \.persistentVolumeClaim: "persistentvolumeclaims",
    \.ephemeral: "persistentvolumeclaims (via ephemeral volumes)",
  ]
  private static let sources: KeyValuePairs<VolumeProjection.Field, ByteString> = [
    \.clusterTrustBundle: "clustertrustbundles", \.podCertificate: "podcertificates",
    \.serviceAccountToken: "serviceaccounts (via projected volumes)",
  ]

  /// Returns the first resource that a pod references, or nil if there is none.
  private static func reference(in pod: Value) -> ByteString? {
    for type in ["serviceaccounts", "secrets", "configmaps"] where PodReferences.has(type, in: pod)
    {
      return type
    }
    if !Pod(pod).spec.resourceClaims.isEmpty { return "resourceclaims" }
    for volume in Pod(pod).spec.volumes {
      if let found = volumes.first(where: { volume[$0.key] != nil }) { return found.value }
      for source in volume.projected?.sources ?? [] {
        if let found = sources.first(where: { source[$0.key] != nil }) { return found.value }
      }
    }
    return nil
  }

  private func checkStatus(ofPod new: Value, replacing old: Value) throws(APIError) {
    if !isOnNode(old) {
      throw forbidden(
        "\(title) can only update pod status for pods with spec.nodeName set to itself")
    }
    if Self.labels(new) != Self.labels(old) {
      throw forbidden("\(title) cannot update labels through pod status")
    }
    // These fields grant the node read access to ResourceClaims.
    for (field, name) in [
      (\.resourceClaimStatuses, "resource claim statues"),
      (\.extendedResourceClaimStatus, "extended resource claim status"),
    ] as [(PodStatus.Field, ByteString)]
    where !Self.agree(on: field, Pod(new).status, Pod(old).status) {
      throw forbidden("\(title) cannot update \(name)")
    }
  }

  // MARK: Nodes

  private func checkNode(_ new: Value, replacing old: Value) throws(APIError) {
    if Node(new).spec[\.configSource] != nil,
      !Self.agree(on: \.spec.configSource, Node(new), Node(old))
    {
      throw forbidden(
        "\(title) is not allowed to update configSource to a new non-nil configSource")
    }
    for field in [\.spec.taints, \.metadata.ownerReferences] as [Node.Field]
    where !Self.agree(on: field, Node(new), Node(old)) {
      throw forbidden("\(title) is not allowed to modify \(field.fieldNames[1])")
    }
    let labels = forbiddenLabels(new, replacing: old)
    if !labels.isEmpty { throw forbidden("is not allowed to modify labels: \(labels)") }
  }

  /// The Kubernetes labels that a kubelet may set. Others could be used to attract pods to the node.
  private static let kubeletLabels: Set<ByteString> = [
    "beta.kubernetes.io/arch", "beta.kubernetes.io/instance-type", "beta.kubernetes.io/os",
    "failure-domain.beta.kubernetes.io/region", "failure-domain.beta.kubernetes.io/zone",
    "kubernetes.io/arch", "kubernetes.io/hostname", "kubernetes.io/os",
    "node.kubernetes.io/instance-type", "topology.kubernetes.io/region",
    "topology.kubernetes.io/zone",
  ]

  /// Returns the changed labels that a kubelet may not set, separated by commas.
  private func forbiddenLabels(_ new: Value, replacing old: Value) -> ByteString {
    let (new, old) = (Self.labels(new), Self.labels(old))
    let changed = Set(new.keys).union(old.keys).filter { new[$0] != old[$0] }
    return changed.filter(Self.isForbiddenLabel).sorted()
      .joined(separator: ", ")
  }

  private static func isForbiddenLabel(_ label: ByteString) -> Bool {
    guard let end = label.utf8.firstIndex(of: UInt8(ascii: "/")) else { return false }
    let domain = ByteString(label[..<end])
    func lies(below other: ByteString) -> Bool { domain == other || domain.hasSuffix("." + other) }
    if lies(below: "node-restriction.kubernetes.io") { return true }
    return (lies(below: "kubernetes.io") || lies(below: "k8s.io")) && !kubeletLabels.contains(label)
      && !lies(below: "kubelet.kubernetes.io") && !lies(below: "node.kubernetes.io")
  }

  private static func labels(_ object: Value) -> [ByteString: ByteString] {
    Dictionary(object.metadata.labels.map { ($0.key, $0.value) }) { $1 }
  }

  // MARK: Other objects

  private func checkSlice(_ slice: Value, _ verb: ByteString) throws(APIError) {
    if isOnNode(slice) { return }
    throw forbidden("can only \(verb) ResourceSlice with the same NodeName as the requesting node")
  }

  private func checkRequest(_ wanted: SigningRequest) throws(APIError) {
    guard wanted.signer == .kubelet || wanted.signer == .kubeletServer else { return }
    let name = UserInfo.nodeUserPrefix + node
    do throws(CertificateError) {
      if let found = try wanted.request().commonName, ByteString(found) == name { return }
    } catch { throw forbidden("unable to parse csr: \(error.description)") }
    throw forbidden("can only create a node CSR with CN=\(name)")
  }

  /// Returns a PVC without the fields that a kubelet may update.
  private static func withoutKubeletFields(_ claim: Value) -> Value {
    var claim = PersistentVolumeClaim(claim)
    let status = claim.status.changed {
      ($0.allocatedResourceStatuses, $0.allocatedResources) = ([:], [:])
      ($0.capacity, $0.conditions) = ([:], [])
    }
    claim[\.status] = status.isEmpty ? nil : status.raw
    return claim.raw.changingMetadata { ($0.managedFields, $0.resourceVersion) = ([], "") }
  }

  /// Whether a field is equal in two objects, treating null, an empty string and an empty list as absent.
  private static func agree<View: ObjectView>(
    on field: PartialKeyPath<View>, _ object: View, _ other: View
  ) -> Bool {
    func plain(_ value: Value?) -> Value? {
      switch value {
      case .array(let elements)?:
        return elements.isEmpty ? nil : .array(elements.map { plain($0) ?? .null })
      case .object(let object)?:
        var members = Value.Object()
        for member in object.members.sorted(by: { $0.name < $1.name }) {
          members[member.name] = plain(member.value)
        }
        return .object(members)
      case .string("")?, .null?: return nil
      default: return value
      }
    }
    return plain(object[field]) == plain(other[field])
  }
}
