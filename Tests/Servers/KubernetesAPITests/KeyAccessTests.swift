import Foundation
import KeelsonEtcdProtocol
import KeelsonHTTPTransport
import KeelsonMVCC
import KeelsonPrimitives
import KeelsonProcessHarness
import SwiftProtobuf
import Testing

@Suite("RBAC on the etcd keys of objects", .serialized)
struct KeyAccessTests {
  private static let access = "rbac.authorization.k8s.io"
  private static let maps = "/registry/configmaps/"

  /// Starts a server on which ann has some permissions on the config maps of a namespace.
  private static func start(
    _ verbs: String..., resources: String = #""configmaps""#
  ) async throws -> (TestServer, EtcdEndpoint) {
    let server = try await TestServer()
    _ = try await server.text("POST", "/api/v1/namespaces", #"{"metadata":{"name":"shop"}}"#)
    let roles = "/apis/\(access)/v1/namespaces/shop"
    let list = verbs.map { #""\#($0)""# }.joined(separator: ",")
    _ = try await server.text(
      "POST", roles + "/roles",
      #"{"metadata":{"name":"r"},"rules":[{"apiGroups":["","\#(access)"],"#
        + #""resources":[\#(resources)],"verbs":[\#(list)]}]}"#)
    let reply = try await server.text(
      "POST", roles + "/rolebindings",
      #"{"metadata":{"name":"ann"},"roleRef":{"apiGroup":"\#(access)","kind":"Role","name":"r"},"#
        + #""subjects":[{"apiGroup":"\#(access)","kind":"User","name":"ann"}]}"#)
    #expect(reply.contains(#""uid""#), "\(reply)")
    return (server, try await EtcdEndpoint(server))
  }

  private static func range(_ key: String, _ end: String = "") -> Etcdserverpb_RangeRequest {
    .with {
      $0.key = Data(key.utf8)
      $0.rangeEnd = Data(end.utf8)
    }
  }

  /// Returns a ConfigMap, or another object, in its stored form.
  private static func object(
    _ name: String, _ namespace: String = "shop", version: String = "v1", kind: String = "ConfigMap"
  ) -> String {
    #"{"apiVersion":"\#(version)","kind":"\#(kind)","#
      + #""metadata":{"name":"\#(name)","namespace":"\#(namespace)"}}"#
  }

  /// - Parameter value: nil: the ConfigMap of that name.
  private static func put(
    _ key: String, _ value: String? = nil, lease: Int64 = 0
  ) -> Etcdserverpb_PutRequest {
    .with {
      $0.key = Data(key.utf8)
      $0.value = Data((value ?? object(key.split(separator: "/").last.map(String.init) ?? "")).utf8)
      $0.lease = lease
    }
  }

  private static func step(_ put: Etcdserverpb_PutRequest) -> Etcdserverpb_RequestOp {
    .with { $0.requestPut = put }
  }

  private static func condition(_ key: String, isThere: Bool) -> Etcdserverpb_Compare {
    .with {
      $0.key = Data(key.utf8)
      $0.target = .version
      $0.version = isThere ? 1 : 0
    }
  }

  private static func stop(_ server: TestServer, _ endpoint: EtcdEndpoint) async {
    await endpoint.stop()
    await server.stop()
  }

  @Test(
    "a range over several resources needs permission for all, and other keys are unrestricted")
  func ranges() async throws {
    let (server, endpoint) = try await Self.start("get", "list", "watch")
    let ann = try await endpoint.connect("ann")
    let root = try await endpoint.connect("boss", ["system:masters"])
    let nobody = try await endpoint.connect(nil)
    for (key, end, isAllowed) in [
      (Self.maps + "shop/", Self.maps + "shop0", true), (Self.maps + "shop/a", "", true),
      (Self.maps + "shop/a", Self.maps + "shop/b", true),
      (Self.maps, "/registry/configmaps0", false),
      (Self.maps + "shop/", Self.maps + "shopping/", false), (Self.maps + "shop/a", "\0", false),
      (Self.maps + "other/a", "", false), (Self.maps + "shop/a/b", "", false),
      ("/registry/configmaps", "", false), ("/registry/ranges/serviceips", "", false),
      ("/registry/", "/registry0", false), ("/a", "/z", false), ("\0", "\0", false),
      ("/own", "", true), ("/registry0", "\0", true), ("/registry", "", true),
    ] {
      let request = Self.range(key, end)
      #expect(try await ann.may("KV/Range", request) == isAllowed, "\(key) \(end)")
      #expect(try await ann.mayWatch(key, end) == isAllowed, "\(key) \(end)")
      #expect(try await root.may("KV/Range", request), "\(key) \(end)")
      if key.hasPrefix(Self.maps) { #expect(!(try await nobody.may("KV/Range", request))) }
    }
    await Self.stop(server, endpoint)
  }

  @Test("a transaction is authorized for all that it might do, in both branches and in nested ones")
  func transactions() async throws {
    let (server, endpoint) = try await Self.start("create")
    let ann = try await endpoint.connect("ann")
    let key = Self.maps + "shop/new"
    func may(_ fill: (inout Etcdserverpb_TxnRequest) -> Void) async throws -> Bool {
      try await ann.may("KV/Txn", Etcdserverpb_TxnRequest.with(fill))
    }
    // An unconditional put may replace an existing object.
    #expect(!(try await ann.may("KV/Put", Self.put(key))))
    #expect(!(try await may { $0.success = [Self.step(Self.put(key))] }))
    #expect(
      !(try await may {
        $0.compare = [Self.condition(key, isThere: true)]
        $0.success = [Self.step(Self.put(key))]
      }))
    func create(_ request: inout Etcdserverpb_TxnRequest) {
      request.compare = [Self.condition(key, isThere: false)]
      request.success = [Self.step(Self.put(key))]
    }
    #expect(
      !(try await may {
        create(&$0)
        $0.failure = [.with { $0.requestRange = Self.range(key) }]
      }))
    #expect(
      !(try await may {
        create(&$0)
        $0.compare.append(Self.condition(Self.maps + "shop/other", isThere: true))
      }))
    #expect(
      !(try await may {
        create(&$0)
        $0.success.append(
          .with {
            $0.requestTxn = .with { $0.success = [Self.step(Self.put(Self.maps + "shop/b"))] }
          })
      }))
    #expect(!server.has(key))
    #expect(try await may(create))
    #expect(server.has(key))
    await Self.stop(server, endpoint)
  }

  @Test("a batch is authorized for each of its writes")
  func batches() async throws {
    let (server, endpoint) = try await Self.start("create")
    let ann = try await endpoint.connect("ann")
    let keys = [Self.maps + "shop/new1", Self.maps + "shop/new2"]
    var batch = Etcdserverpb_TxnRequest()
    batch.success = keys.map { Self.step(Self.put($0)) }
    for key in keys {
      #expect(!(try await ann.may("/keelson.v1.Batch/Txn", batch)))
      #expect(!server.has(keys[0]))
      batch.compare.append(Self.condition(key, isThere: false))
    }
    #expect(try await ann.may("/keelson.v1.Batch/Txn", batch))
    #expect(server.has(keys[1]))
    await Self.stop(server, endpoint)
  }

  @Test("keys that a lease would delete need the delete permission")
  func leases() async throws {
    let (server, endpoint) = try await Self.start("create", "update")
    let ann = try await endpoint.connect("ann")
    let root = try await endpoint.connect("boss", ["system:masters"])
    for lease in [7, 8] as [Int64] {
      let grant = Etcdserverpb_LeaseGrantRequest.with {
        $0.id = lease
        $0.ttl = 600
      }
      #expect(try await ann.may("Lease/LeaseGrant", grant))
    }
    #expect(!(try await ann.may("KV/Put", Self.put(Self.maps + "shop/a", lease: 7))))
    #expect(try await ann.may("KV/Put", Self.put(Self.maps + "shop/a")))
    #expect(try await root.may("KV/Put", Self.put(Self.maps + "shop/a", lease: 7)))
    func revocation(_ lease: Int64) -> Etcdserverpb_LeaseRevokeRequest { .with { $0.id = lease } }
    #expect(!(try await ann.may("Lease/LeaseRevoke", revocation(7))))
    #expect(try await ann.may("Lease/LeaseRevoke", revocation(8)))
    #expect(
      !(try await ann.may(
        "Lease/LeaseTimeToLive",
        Etcdserverpb_LeaseTimeToLiveRequest.with {
          $0.id = 7
          $0.keys = true
        })))
    #expect(try await root.may("Lease/LeaseRevoke", revocation(7)))
    #expect(!server.has(Self.maps + "shop/a"))
    await Self.stop(server, endpoint)
  }

  @Test("a lease can be kept alive by a client's first call")
  func keepAlive() async throws {
    let (server, endpoint) = try await Self.start("delete")
    let lease = LeaseID(7)
    try await server.applyCommand(.grantLease(lease, seconds: 600))
    var put = PutOperation(key: Bytes((Self.maps + "shop/a").utf8), value: [])
    put.lease = lease
    try await server.applyCommand(.put(put))
    // The roles have not been read yet.
    let ann = try await endpoint.connect("ann")
    let stream = try await ann.connection.openStream("/etcdserverpb.Lease/LeaseKeepAlive")
    try await stream.send(
      try Etcdserverpb_LeaseKeepAliveRequest.with { $0.id = lease.rawValue }.serializedBytes())
    let reply = try #require(try await stream.receive())
    #expect(try Etcdserverpb_LeaseKeepAliveResponse(serializedBytes: reply).ttl == 600)
    stream.cancel()
    await Self.stop(server, endpoint)
  }

  @Test("no user gains permissions by writing raw roles, or objects that pose as others")
  func values() async throws {
    let (server, endpoint) = try await Self.start(
      "create", "update", resources: #""configmaps","roles","rolebindings""#)
    let ann = try await endpoint.connect("ann")
    for (plural, kind) in [("roles", "Role"), ("rolebindings", "RoleBinding")] {
      let object = Self.object("more", version: Self.access + "/v1", kind: kind)
      let request = Self.put("/registry/\(plural)/shop/more", object)
      #expect(!(try await ann.may("KV/Put", request)), "\(kind)")
    }
    for (name, value, isAllowed) in [
      ("a", Self.object("a"), true), ("a", Self.object("b"), false),
      ("a", Self.object("a", "kube-system"), false), ("a", Self.object("a", kind: "Secret"), false),
      ("a", "{", false), ("a", "k8s:enc:kms:v2:a:b", false),
      // Other servers decode YAML too.
      ("a", "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a, namespace: kube-system}", false),
      // This is not an object's key, but lists would show it.
      ("", Self.object("a", "kube-system"), false), ("", Self.object("", "shop"), false),
    ] {
      let request = Self.put(Self.maps + "shop/" + name, value)
      #expect(try await ann.may("KV/Put", request) == isAllowed, "\(name): \(value)")
    }
    await Self.stop(server, endpoint)
  }

  @Test("a watch ends before the first change that its client may no longer see")
  func watch() async throws {
    let (server, endpoint) = try await Self.start("watch")
    let watches = try await endpoint.connect("ann").watches()
    try await watches.create {
      $0.key = Data((Self.maps + "shop/").utf8)
      $0.rangeEnd = Data((Self.maps + "shop0").utf8)
    }
    try await watches.create { $0.key = Data("/own".utf8) }
    for _ in 0..<2 { #expect(try await watches.next().created) }
    try await server.create("seen")
    #expect(try await watches.events(1).count == 1)
    _ = try await server.text(
      "DELETE", "/apis/\(Self.access)/v1/namespaces/shop/rolebindings/ann")
    try await server.create("hidden")
    let last = try await watches.next()
    #expect(
      last.canceled && last.events.isEmpty && last.cancelReason.hasSuffix("permission denied"))
    // The stream's other watches continue.
    try await server.put("/own", "x")
    #expect(try await watches.events(1).first?.kv.key == Data("/own".utf8))
    await Self.stop(server, endpoint)
  }

  @Test("with authentication on, users' permissions decide about the other keys of a transaction")
  func users() async throws {
    let (server, endpoint) = try await Self.start("create", "update", "get")
    let ann = try await endpoint.connect("ann")
    let root = try await endpoint.connect("root")
    func must(_ method: String, _ request: any Message) async throws {
      #expect(try await root.may(method, request), "\(method)")
    }
    try await must("Auth/RoleAdd", Etcdserverpb_AuthRoleAddRequest.with { $0.name = "own" })
    try await must(
      "Auth/RoleGrantPermission",
      Etcdserverpb_AuthRoleGrantPermissionRequest.with {
        $0.name = "own"
        $0.perm.permType = .readwrite
        $0.perm.key = Data("/own".utf8)
      })
    for (name, role) in [("root", "root"), ("ann", "own")] {
      try await must(
        "Auth/UserAdd",
        Etcdserverpb_AuthUserAddRequest.with {
          $0.name = name
          $0.options.noPassword = true
        })
      try await must(
        "Auth/UserGrantRole",
        Etcdserverpb_AuthUserGrantRoleRequest.with {
          $0.user = name
          $0.role = role
        })
    }
    try await must("Auth/AuthEnable", Etcdserverpb_AuthEnableRequest())
    func both(_ key: String) -> Etcdserverpb_TxnRequest {
      .with { $0.success = [Self.step(Self.put(Self.maps + "shop/a")), Self.step(Self.put(key))] }
    }
    #expect(!(try await ann.may("KV/Txn", both("/other"))))
    #expect(try await ann.may("KV/Txn", both("/own")))
    #expect(!(try await ann.may("KV/Put", Self.put("/registry/secrets/shop/a"))))
    try await must("KV/Put", Self.put("/registry/secrets/shop/a"))
    // A certificate name that is not an etcd user has only its RBAC permissions.
    let eve = try await endpoint.connect("eve", ["system:masters"])
    #expect(try await eve.may("KV/Put", Self.put(Self.maps + "shop/b")))
    #expect(!(try await eve.may("KV/Range", Self.range("/own"))))
    #expect(!(try await eve.may("Auth/UserList", Etcdserverpb_AuthUserListRequest())))
    await Self.stop(server, endpoint)
  }
}
