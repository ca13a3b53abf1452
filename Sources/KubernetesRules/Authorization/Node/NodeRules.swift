internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
public import KeelsonPrimitives

/// The Node authorizer's rules: what a kubelet may do without any RBAC role. They see only request attributes, while
/// the `NodeRestriction` admission plugin checks the written objects.
///
/// Source: https://kubernetes.io/docs/reference/access-authn-authz/node. The denial reasons match kube-apiserver's.
public struct NodeRules: Sendable {
  enum Verdict: Hashable {
    case allowed
    case denied(ByteString)
  }

  private let node: ByteString
  private let request: AuthorizationAttributes

  /// Creates the rules for a kubelet's request. `node` is empty if the user name does not identify a node.
  public init(_ request: AuthorizationAttributes, of node: ByteString) {
    self.request = request
    self.node = node
  }

  /// Whether the verdict depends on the node graph.
  public var dependsOnPods: Bool { verdict(isRelated: true) != verdict(isRelated: false) }

  /// Authorizes the request. `isRelated` is whether the object is bound to the node or referenced by a pod on it.
  func verdict(isRelated: @autoclosure () -> Bool) -> Verdict {
    if node.isEmpty {
      return .denied(
        "unknown node for user \(GoText.quoted(UserInfo.nodeUserPrefix))")
    }
    let hasSubresource = !request.subresource.isEmpty
    func related() -> Verdict {
      if request.name.isEmpty { return .denied("No Object name found") }
      return isRelated()
        ? .allowed : .denied("no relationship found between node '\(node)' and this object")
    }
    func authorizeGet() -> Verdict {
      if request.verb != "get" { return .denied("can only get individual resources of this type") }
      return hasSubresource ? .denied("cannot get subresource") : related()
    }
    func read() -> Verdict {
      if !isReading { return .denied("can only read resources of this type") }
      if hasSubresource { return .denied("cannot read subresource") }
      return request.namespace.isEmpty
        ? .denied("can only read namespaced object of this type") : related()
    }
    switch (request.apiGroup, request.path == nil ? request.baseResource : "") {
    case ("", "secrets"), ("", "configmaps"): return read()
    case ("", "persistentvolumeclaims") where request.subresource == "status":
      return ["update", "patch"].contains(request.verb)
        ? related() : .denied("can only get/update/patch this type")
    case ("", "persistentvolumeclaims"), ("", "persistentvolumes"),
      ("resource.k8s.io", "resourceclaims"), ("storage.k8s.io", "volumeattachments"):
      return authorizeGet()
    case ("", "serviceaccounts"):
      if request.verb == "get", !hasSubresource { return read() }
      if request.verb != "create" || request.name.isEmpty {
        return .denied("can only create tokens for individual service accounts")
      }
      return request.subresource == "token"
        ? related() : .denied("can only create token subresource of serviceaccount")
    case ("", "pods"):
      if request.subresource.isEmpty, request.verb == "get" { return authorizeGet() }
      if request.subresource.isEmpty, isReading {
        if selectsNode { return .allowed }
        return request.name.isEmpty
          ? .denied("can only list/watch pods with spec.nodeName field selector") : related()
      }
      return allows(["": ["create", "delete"], "status": Self.changes, "eviction": ["create"]])
    case ("", "nodes"):
      guard request.subresource.isEmpty, isReading else {
        return allows(["": ["create"] + Self.changes, "status": Self.changes])
      }
      if request.name == node { return .allowed }
      let other = request.name.isEmpty ? "all nodes" : "'\(request.name)'"
      return .denied("node '\(node)' cannot read \(other), only its own Node object")
    case ("coordination.k8s.io", "leases"):
      if !isSingleObjectVerb { return .denied("can only \(Self.singleObjectVerbs) a node lease") }
      if request.namespace != NodeRules.leases {
        return .denied(NodeRules.leasesMessage)
      }
      return isOwn ? .allowed : .denied(NodeRules.errorMessage(aboutNameOf: "node lease"))
    case ("storage.k8s.io", "csinodes"):
      if !isSingleObjectVerb { return .denied("can only \(Self.singleObjectVerbs) a CSINode") }
      if hasSubresource { return .denied("cannot authorize CSINode subresources") }
      return isOwn ? .allowed : .denied(NodeRules.errorMessage(aboutNameOf: "CSINode"))
    case ("resource.k8s.io", "resourceslices"):
      if hasSubresource { return .denied("cannot authorize ResourceSlice subresources") }
      switch request.verb {
      case "create": return .allowed
      case "get", "update", "patch", "delete": return related()
      case "list", "watch", "deletecollection":
        return selectsNode
          ? .allowed
          : .denied(
            "can only list/watch/deletecollection resourceslices with nodeName field selector")
      default:
        return .denied(
          "only the following verbs are allowed for a ResourceSlice: get, watch, list, create, "
            + "update, patch, delete, deletecollection")
      }
    case ("certificates.k8s.io", "podcertificaterequests"):
      if hasSubresource {
        return .denied("nodes may not access the status subresource of PodCertificateRequests")
      }
      switch request.verb {
      case "create": return .allowed
      case "get": return related()
      case "list", "watch":
        return selectsNode
          ? .allowed
          : .denied("can only list/watch podcertificaterequests with nodeName field selector")
      default: return .denied("nodes may not \(request.verb) podcertificaterequests")
      }
    default: return Self.defaultRules.contains { $0.allows(request) } ? .allowed : .denied("")
    }
  }

  private static let changes = ["update", "patch"]
  private static let singleObjectVerbs = "get, create, update, patch, or delete"

  private var isReading: Bool { ["get", "list", "watch"].contains(request.verb) }

  private var isSingleObjectVerb: Bool {
    ["get", "create", "update", "patch", "delete"].contains(request.verb)
  }

  /// Whether the object is named after the node. A create request has no name until its body is read.
  private var isOwn: Bool { request.verb == "create" || request.name == node }

  /// Whether a field selector restricts the request to this node.
  private var selectsNode: Bool {
    request.selectedFields.contains {
      $0.isEqual && $0.field == "spec.nodeName" && $0.value == node
    }
  }

  /// Allows the request if `verbs` lists its verb for its subresource.
  private func allows(_ verbs: [ByteString: [ByteString]]) -> Verdict {
    verbs[request.subresource]?.contains(request.verb) ?? false ? .allowed : .denied("")
  }

  /// The rules of the `system:node` role, which apply to all resources without a special case above.
  private static let defaultRules: [PolicyRule] = {
    let role = BootstrapPolicy.items.first { $0.object.metadata.text(\.name) == "system:node" }
    guard let role else { fatalError("there is no role for nodes") }
    return PolicyRule.all(of: role.object)
  }()
}
