import KeelsonPrimitives
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonAuthorization
@testable import KeelsonControllers
@testable import KeelsonDocuments

extension RBACIndex {
  /// The default roles and bindings, without aggregated rules.
  static let usual: RBACIndex = {
    var index = RBACIndex()
    // In the order in which a kube-apiserver listed the permissions.
    let first = ["system:basic-user", "cluster-admin", "system:public-info-viewer"]
    func rank(_ item: BootstrapPolicy.Item) -> Int {
      first.firstIndex(of: item.object.string("metadata", "name")) ?? first.count
    }
    for item in BootstrapPolicy.items.sorted(by: { rank($0) < rank($1) }) {
      index.update(item.key, item.object.json)
    }
    return index
  }()

  /// Indexes an object given as YAML.
  mutating func apply(_ text: ByteString) throws {
    let object = try yaml(text)
    let type = try #require(
      Self.types.first { $0.kind == object.string("kind") }, "\(object.string("kind"))")
    let namespace = type.isNamespaced ? object.string("metadata", "namespace") : nil
    update(type.key(namespace: namespace, name: object.string("metadata", "name")), object.json)
  }
}

@Suite("RBAC decisions")
struct RoleIndexTests {
  private static func user(_ name: ByteString, _ groups: ByteString...) -> UserInfo {
    UserInfo(name, groups: groups)
  }

  private static func index() throws -> RBACIndex {
    var index = RBACIndex()
    for text in [
      "{kind: ClusterRole, metadata: {name: reader}, rules: [{apiGroups: [''], resources: [pods, pods/log], verbs: [get, list]}]}",
      "{kind: ClusterRole, metadata: {name: scaler}, rules: [{apiGroups: ['*'], resources: ['*/scale'], verbs: ['*']}]}",
      "{kind: ClusterRole, metadata: {name: urls}, rules: [{nonResourceURLs: [/metrics, /logs/*], verbs: [get]}]}",
      "{kind: ClusterRole, metadata: {name: mixed}, rules: [{apiGroups: [''], resources: [pods], verbs: [use]}, {nonResourceURLs: [/a], verbs: [delete, trace]}]}",
      "{kind: Role, metadata: {name: one, namespace: shop}, rules: [{apiGroups: [''], resources: [secrets], resourceNames: [key], verbs: [get, list]}]}",
      "{kind: ClusterRoleBinding, metadata: {name: all}, roleRef: {kind: ClusterRole, name: urls}, subjects: [{kind: User, name: ann}]}",
      "{kind: ClusterRoleBinding, metadata: {name: mixed}, roleRef: {kind: ClusterRole, name: mixed}, subjects: [{kind: User, name: eve}]}",
      "{kind: ClusterRoleBinding, metadata: {name: scale}, roleRef: {kind: ClusterRole, name: scaler}, subjects: [{kind: ServiceAccount, name: robot, namespace: shop}]}",
      "{kind: RoleBinding, metadata: {name: read, namespace: shop}, roleRef: {kind: ClusterRole, name: reader}, subjects: [{kind: Group, name: devs}, {kind: ServiceAccount, name: robot}]}",
      "{kind: RoleBinding, metadata: {name: one, namespace: shop}, roleRef: {kind: Role, name: one}, subjects: [{kind: User, name: ann}]}",
      "{kind: RoleBinding, metadata: {name: urls, namespace: shop}, roleRef: {kind: ClusterRole, name: urls}, subjects: [{kind: User, name: bob}]}",
    ] { try index.apply(text) }
    return index
  }

  /// Subject, request and decision. A request is a verb with resource, namespace and name, or with a path.
  private static let table = """
    ann    get /metrics                 yes
    ann    get /metrics/slis            no
    ann    get /logs/a                  yes
    ann    get /logs                    no
    ann    post /metrics                no
    bob    get /metrics                 no
    ann    get secrets shop key         yes
    ann    get secrets shop other       no
    ann    list secrets shop            no
    ann    list secrets shop key        yes
    ann    get secrets other key        no
    ann    get secrets                  no
    ann    get pods shop a              no
    dev    get pods shop a              yes
    dev    get pods/log shop a          yes
    dev    get pods/status shop a       no
    dev    get pods other a             no
    dev    list pods                    no
    dev    delete pods shop a           no
    robot  get pods shop                yes
    robot  get deployments/scale x a    yes
    robot  approve things/scale         yes
    robot  get scale                    no
    eve    use pods shop a              yes
    eve    delete pods shop a           no
    eve    trace pods shop a            no
    eve    delete /a                    yes
    eve    trace /a                     yes
    eve    use /a                       no
    root   delete nodes                 yes
    root   post /anything               yes
    nobody get pods shop                no
    """

  private static let subjects = [
    "ann": user("ann"), "bob": user("bob"), "dev": user("dev", "devs"), "eve": user("eve"),
    "nobody": user("nobody"), "root": user("root", "system:masters"),
    "robot": user("system:serviceaccount:shop:robot"),
  ]

  @Test("follow Kubernetes' rules", arguments: table.split(separator: "\n").map(ByteString.init))
  func decisions(line: ByteString) throws {
    let words = line.split(separator: " ").map(ByteString.init)
    let requester = try #require(Self.subjects[words[0]])
    let rest = words.dropFirst(2).dropLast()
    let request: AuthorizationAttributes
    if rest[2].hasPrefix("/") {
      request = AuthorizationAttributes(words[1], path: rest[2])
    } else {
      let parts = rest[2].split(separator: "/").map(ByteString.init)
      request = AuthorizationAttributes(
        words[1], parts[0], subresource: parts.count > 1 ? parts[1] : "",
        name: rest.count > 2 ? rest[4] : "", namespace: rest.count > 1 ? rest[3] : "")
    }
    #expect(try Self.index().allows(request, to: requester) == (words.last == "yes"))
  }

  @Test("change with one object, and report which role is missing")
  func changes() throws {
    var index = try Self.index()
    let request = AuthorizationAttributes("get", "pods", name: "a", namespace: "shop")
    let dev = Self.user("dev", "devs")
    #expect(
      index.reason(for: request, of: dev)
        == #"RBAC: allowed by RoleBinding "read/shop" of ClusterRole "reader" to Group "devs""#)
    let role = ResourceType.builtIn("clusterroles").key(namespace: nil, name: "reader")
    index.update(role, nil)
    #expect(!index.allows(request, to: dev))
    #expect(
      index.reason(for: request, of: dev)
        == #"RBAC: clusterrole.rbac.authorization.k8s.io "reader" not found"#)
    try index.apply(
      "{kind: ClusterRole, metadata: {name: reader}, rules: [{apiGroups: [''], resources: [pods], verbs: [get]}]}"
    )
    #expect(index.allows(request, to: dev))
    let binding = ResourceType.builtIn("rolebindings").key(namespace: "shop", name: "read")
    index.update(binding, nil)
    #expect(!index.allows(request, to: dev) && index.reason(for: request, of: dev) == "")
    // The same binding for another subject replaces the old one.
    for name in ["one", "two"] {
      try index.apply(
        "{kind: RoleBinding, metadata: {name: read, namespace: shop}, roleRef: {kind: ClusterRole, name: reader}, subjects: [{kind: User, name: \(name)}]}"
      )
    }
    #expect(!index.allows(request, to: Self.user("one")))
    #expect(index.allows(request, to: Self.user("two")))
  }

  @Test("distinguish names that only look alike")
  func names() throws {
    var index = try Self.index()
    try index.apply(
      "{kind: ClusterRoleBinding, metadata: {name: e}, roleRef: {kind: ClusterRole, name: reader}, subjects: [{kind: User, name: \"\\u00e9\"}]}"
    )
    let request = AuthorizationAttributes("get", "pods")
    #expect(index.allows(request, to: Self.user("\u{e9}")))
    #expect(!index.allows(request, to: Self.user("e\u{301}")))
  }

  @Test("decide correctly among thousands of roles and bindings")
  func many() throws {
    var index = RBACIndex.usual
    for number in 0..<1_000 {
      try index.apply(
        "{kind: Role, metadata: {name: r\(number), namespace: n\(number % 500)}, rules: [{apiGroups: [apps], resources: [deployments, deployments/scale], verbs: [get, list, watch]}, {apiGroups: [''], resources: [pods, services, configmaps], verbs: [get, update]}]}"
      )
    }
    for number in 0..<2_000 {
      let role = number % 1_000
      try index.apply(
        "{kind: RoleBinding, metadata: {name: b\(number), namespace: n\(role % 500)}, roleRef: {kind: Role, name: r\(role)}, subjects: [{kind: User, name: u\(number % 1_000)}, {kind: Group, name: g\(number % 50)}]}"
      )
    }
    var allowed = 0
    for number in 0..<2_000 {
      let requester = Self.user("u\(number % 1_000)", "g\(number % 50)", "others")
      let request = AuthorizationAttributes(
        number % 2 == 0 ? "get" : "delete", "configmaps", name: "settings",
        namespace: "n\(number % 500)")
      if index.allows(request, to: requester) { allowed += 1 }
    }
    #expect(allowed == 1_000)
  }
}
