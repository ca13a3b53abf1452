public import APIMachinery
internal import Authorization
internal import Certificates
public import Documents
internal import Kinds
internal import Primitives
public import Requests

/// Keeps what kubelets write to their own nodes, whatever roles they have.
///
/// Source: "NodeRestriction" in https://kubernetes.io/docs/reference/access-authn-authz/admission-controllers; the complaints
/// are those of a kube-apiserver.
public struct NodeRestriction: Sendable {
  let node: String
  private let target: WriteTarget
  /// The part of the object that the request's path names; empty for the object as a whole.
  private let subresource: String

  /// Nil if the request is not that of a kubelet.
  public init?(_ target: WriteTarget, subresource: String? = nil) {
    guard let node = target.options.requester.node else { return nil }
    self.node = node
    self.target = target
    self.subresource = subresource ?? ""
  }

  private var title: String { "node \(GoText.quoted(node))" }

  private func forbidden(_ message: String) -> APIError {
    .forbidden(target.type, target.name, message)
  }

  // MARK: What is checked

  /// Checks a new object.
  /// - Parameter owner: the requester's node; nil if there is none.
  func checkCreation(_ object: Value, owner: @autoclosure () -> Value?) throws(APIError) {
    try check(.create)
    switch target.type {
    case .pods: try checkPod(object, owner())
    case .nodes:
      if object[path: "spec", "configSource"] != nil {
        throw forbidden("\(title) is not allowed to create pods with a non-nil configSource")
      }
      let labels = forbiddenLabels(object, replacing: .emptyObject)
      if labels.isEmpty { return }
      throw forbidden("\(title) is not allowed to set the following labels: \(labels)")
    case .resourceSlices: try checkSlice(object, "create")
    case .certificateSigningRequests: try checkRequest(SigningRequest(object))
    default: return
    }
  }

  /// Checks a change of an object, or of a part of it.
  /// - Parameter new: as the request wants it, even where that says more than the part may.
  public func checkUpdate(_ new: Value, replacing old: Value) throws(APIError) {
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

  /// Checks the deletion of an object that is there.
  public func checkDeletion(of old: Value) throws(APIError) {
    try check(.delete)
    switch target.type {
    case .pods:
      if isOnNode(old) { return }
      throw forbidden("\(title) can only delete pods with spec.nodeName set to itself")
    case .resourceSlices: try checkSlice(old, "delete")
    default: return
    }
  }

  /// Checks what is made for a pod: a kubelet may evict those on its node, and nothing else.
  /// - Parameter pod: nil if there is none.
  public func checkPodAccess(of pod: Value?) throws(APIError) {
    try check(.create)
    guard let pod else { throw NodeRules.missingPod(target.name) }
    if isOnNode(pod) { return }
    throw forbidden("node \(node) can only evict pods with spec.nodeName set to itself")
  }

  /// Checks what does not depend on what an object says.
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
      if isSame(target.name, node) { return }
      throw forbidden("\(title) is not allowed to modify node \(GoText.quoted(target.name))")
    case .persistentVolumeClaims:
      if subresource != "status" { throw forbidden("may only update PVC status") }
    case .leases:
      if target.namespace != NodeRules.leases { throw forbidden(NodeRules.leasesMessage) }
      if !isSame(target.name, node) {
        throw forbidden(NodeRules.errorMessage(aboutNameOf: "node lease"))
      }
    case .csiNodes:
      if !isSame(target.name, node) {
        throw forbidden(NodeRules.errorMessage(aboutNameOf: "CSINode"))
      }
    default: return
    }
  }

  // MARK: Pods

  private func isOnNode(_ object: Value) -> Bool { isSame(object.text("spec", "nodeName"), node) }

  /// A kubelet may only show pods that it runs itself, and that name nothing it could read then.
  private func checkPod(_ pod: Value, _ owner: Value?) throws(APIError) {
    if !PodReferences.isMirror(pod) {
      throw forbidden(
        "pod does not have \(GoText.quoted(PodReferences.mirrorAnnotation)) annotation, \(title) can only create "
          + "mirror pods")
    }
    let only = "\(title) can only create pods with"
    if !isOnNode(pod) { throw forbidden("\(only) spec.nodeName set to itself") }
    let owners = pod.list("metadata", "ownerReferences")
    if owners.count > 1 { throw forbidden("\(only) a single owner reference set to itself") }
    guard let reference = owners.first, reference.text("apiVersion") == "v1",
      reference.text("kind") == "Node", isSame(reference.text("name"), node)
    else { throw forbidden("\(only) an owner reference set to itself") }
    if reference["controller"] != true {
      throw forbidden("\(only) a controller owner reference set to itself")
    }
    if reference["blockOwnerDeletion"] == true {
      throw forbidden("\(title) must not set blockOwnerDeletion on an owner reference")
    }
    guard let owner else {
      var error = APIError.notFound(.builtIn("nodes"), node)
      error.message = "node \(GoText.quoted(node)) not found"
      error.details?.kind = "node"
      throw error
    }
    let uid = owner.text("metadata", "uid")
    if uid != reference.text("uid") {
      throw forbidden("node \(node) UID mismatch: expected \(reference.text("uid")) got \(uid)")
    }
    if let reference = Self.reference(in: pod) {
      throw forbidden("\(title) can not create pods that reference \(reference)")
    }
  }

  /// Volumes that are made of objects, as refusals call them. For ConfigMaps and Secrets others have looked.
  private static let volumes: KeyValuePairs = [
    "csi": "csidrivers (via CSI volumes)", "glusterfs": "endpoints (via glusterFS volumes)",
    "persistentVolumeClaim": "persistentvolumeclaims",
    "ephemeral": "persistentvolumeclaims (via ephemeral volumes)",
  ]
  private static let sources: KeyValuePairs = [
    "clusterTrustBundle": "clustertrustbundles", "podCertificate": "podcertificates",
    "serviceAccountToken": "serviceaccounts (via projected volumes)",
  ]

  /// The first kind of objects that a pod names; nil if it names none.
  private static func reference(in pod: Value) -> String? {
    for type in ["serviceaccounts", "secrets", "configmaps"] where PodReferences.has(type, in: pod)
    {
      return type
    }
    if !pod.list("spec", "resourceClaims").isEmpty { return "resourceclaims" }
    for volume in pod.list("spec", "volumes") {
      if let found = volumes.first(where: { volume[$0.key] != nil }) { return found.value }
      for source in volume.list("projected", "sources") {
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
    // By these a node gets to read claims.
    for (field, name) in [
      ("resourceClaimStatuses", "resource claim statues"),
      ("extendedResourceClaimStatus", "extended resource claim status"),
    ] where !Self.agree(on: field, new["status"], old["status"]) {
      throw forbidden("\(title) cannot update \(name)")
    }
  }

  // MARK: Nodes

  private func checkNode(_ new: Value, replacing old: Value) throws(APIError) {
    if new[path: "spec", "configSource"] != nil,
      !Self.agree(on: "configSource", new["spec"], old["spec"])
    {
      throw forbidden(
        "\(title) is not allowed to update configSource to a new non-nil configSource")
    }
    for (parent, field) in [("spec", "taints"), ("metadata", "ownerReferences")]
    where !Self.agree(on: field, new[parent], old[parent]) {
      throw forbidden("\(title) is not allowed to modify \(field)")
    }
    let labels = forbiddenLabels(new, replacing: old)
    if !labels.isEmpty { throw forbidden("is not allowed to modify labels: \(labels)") }
  }

  /// Labels of Kubernetes that kubelets know. All others of it may lead pods to a node.
  private static let kubeletLabels: Set<String> = [
    "beta.kubernetes.io/arch", "beta.kubernetes.io/instance-type", "beta.kubernetes.io/os",
    "failure-domain.beta.kubernetes.io/region", "failure-domain.beta.kubernetes.io/zone",
    "kubernetes.io/arch", "kubernetes.io/hostname", "kubernetes.io/os",
    "node.kubernetes.io/instance-type", "topology.kubernetes.io/region",
    "topology.kubernetes.io/zone",
  ]

  /// The labels that differ and are not for the node to choose, with commas between them.
  private func forbiddenLabels(_ new: Value, replacing old: Value) -> String {
    let (new, old) = (Self.labels(new), Self.labels(old))
    let changed = Set(new.keys).union(old.keys).filter { new[$0] != old[$0] }
    return changed.filter(Self.isForbiddenLabel).sorted { isOrdered($0, before: $1) }
      .joined(separator: ", ")
  }

  private static func isForbiddenLabel(_ label: String) -> Bool {
    guard let end = label.utf8.firstIndex(of: UInt8(ascii: "/")) else { return false }
    let domain = String(label[..<end])
    func lies(below other: String) -> Bool { domain == other || domain.hasSuffix("." + other) }
    if lies(below: "node-restriction.kubernetes.io") { return true }
    return (lies(below: "kubernetes.io") || lies(below: "k8s.io")) && !kubeletLabels.contains(label)
      && !lies(below: "kubelet.kubernetes.io") && !lies(below: "node.kubernetes.io")
  }

  private static func labels(_ object: Value) -> [String: String] {
    let labels = object[path: "metadata", "labels"]?.object?.members ?? []
    return Dictionary(labels.map { ($0.name, $0.value.text ?? "") }) { $1 }
  }

  // MARK: Other objects

  private func checkSlice(_ slice: Value, _ verb: String) throws(APIError) {
    if isOnNode(slice) { return }
    throw forbidden("can only \(verb) ResourceSlice with the same NodeName as the requesting node")
  }

  private func checkRequest(_ wanted: SigningRequest) throws(APIError) {
    guard wanted.signer == .kubelet || wanted.signer == .kubeletServer else { return }
    let name = UserInfo.nodeUserPrefix + node
    do throws(CertificateError) {
      if let found = try wanted.request().commonName, isSame(found, name) { return }
    } catch { throw forbidden("unable to parse csr: \(error.description)") }
    throw forbidden("can only create a node CSR with CN=\(name)")
  }

  /// A claim without what a kubelet may tell of it.
  private static func withoutKubeletFields(_ claim: Value) -> Value {
    var status = claim["status"]?.object ?? Value.Object()
    for field in ["allocatedResourceStatuses", "allocatedResources", "capacity", "conditions"] {
      status[field] = nil
    }
    return claim.with("status", status.isEmpty ? nil : .object(status)).withMetadata {
      ($0["managedFields"], $0["resourceVersion"]) = (nil, nil)
    }
  }

  /// Whether a field says the same in two objects, where nothing, an empty text and an empty list are one.
  private static func agree(on field: String, _ object: Value?, _ other: Value?) -> Bool {
    func plain(_ value: Value?) -> Value? {
      switch value {
      case .array(let elements)?:
        return elements.isEmpty ? nil : .array(elements.map { plain($0) ?? .null })
      case .object(let object)?:
        var members = Value.Object()
        for member in object.members.sorted(by: { isOrdered($0.name, before: $1.name) }) {
          members[member.name] = plain(member.value)
        }
        return .object(members)
      case .string("")?, .null?: return nil
      default: return value
      }
    }
    return plain(object?[field]) == plain(other?[field])
  }
}
