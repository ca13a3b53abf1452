import Foundation
import KeelsonKubernetes
import KeelsonProcessHarness
import KeelsonTestSupport
import Synchronization
import Testing

@Suite("The Swift library for the Kubernetes API")
struct LibraryTests {
  private static func map(_ name: ByteString, _ value: ByteString = "1") -> ConfigMap {
    ConfigMap {
      $0.metadata.name = name
      $0.metadata.labels = ["app": "test"]
      $0.data = ["key": value]
    }
  }

  @Test("writes objects, and reports each change once")
  func objects() async throws {
    let server = try ServerProcess(
      .keelson, flags: ["--listen-kube-urls", "https://127.0.0.1:\(LoopbackPorts.next())"])
    defer { server.kill() }
    try await server.start(seconds: 120)
    let client = try KubernetesClient(kubeconfig: server.dataDirectory + "/kube/admin.kubeconfig")
    let maps = client.objects(ConfigMap.self)
    let informer = maps.informer(labels: "app=test")
    var events = informer.makeAsyncIterator()
    func next(_ count: Int) async -> String {
      var texts: [String] = []
      while texts.count < count, let event = await events.next(isolation: #isolation) {
        switch event {
        case .added(let map): texts.append("+\(map.metadata.name)")
        case .modified(let map, let old):
          texts.append("\(old.data["key"] ?? "")>\(map.data["key"] ?? "")")
        case .deleted(let map): texts.append("-\(map.metadata.name)")
        case .synced, .failed: texts.append("\(event)")
        }
      }
      return texts.joined(separator: " ")
    }
    func status(_ body: () async throws -> Void) async -> Int? {
      do { try await body() } catch { return (error as? KubernetesError)?.status }
      return 200
    }

    var first = try await maps.create(Self.map("a"))
    #expect(await next(2) == "+a synced")
    #expect(informer.object(named: "a")?.kind == "ConfigMap")
    first.data["key"] = "2"
    try await maps.update(first)
    #expect(await status { try await maps.update(first) } == 409)
    try await maps.patch("a", .merge(Self.map("a", "3").raw))
    try await maps.patch("a", .strategicMerge(Self.map("a", "4").raw))
    try await maps.patch(
      "a", .json([.object(["op": "replace", "path": "/data/key", "value": "5"])]))
    #expect(await status { try await maps.apply(Self.map("a"), as: "other") } == 409)
    try await maps.apply(Self.map("a", "6"), as: "other", force: true)
    #expect(await next(5) == "1>2 2>3 3>4 4>5 5>6")
    #expect(try await maps.get("a") == informer.object(named: "a"))

    #expect(await status { try await maps.delete("") } == nil)
    #expect(try await [maps.delete("a"), maps.delete("a")] == [true, false])
    #expect(try await maps.get("a") == nil)
    #expect(
      await status { try await client.applyAtomically([Self.map("x"), Self.map("Bad")]) } == 422)
    try await client.applyAtomically(
      [Self.map("b", ByteString(repeating: "x", count: 100_000))], replacing: "set")
    #expect(await next(2) == "-a +b")
    try await client.applyAtomically([Self.map("c")], replacing: "set")
    #expect(try await maps.list(labels: "app=test").map(\.metadata.name) == ["c"])

    let cancelled = Task {
      withUnsafeCurrentTask { $0?.cancel() }
      return try? await maps.delete("c")
    }
    #expect(await cancelled.value == nil)

    let idle = maps.informer()
    let task = Task { for await _ in idle {} }
    try await waitUntil("the second cache") { idle.object(named: "c") != nil }
    task.cancel()
    await task.value
  }

  /// A type that knows only a part of a Service.
  private struct PartialService: KubernetesObject {
    struct Port: Codable {
      var name: String
      var port: Int
    }

    struct Spec: Codable {
      var ports: [Port]
      var selector: [String: String]?
    }

    static let resource = Service.resource
    var metadata: ObjectMeta
    var spec: Spec
  }

  /// A type that cannot decode a ConfigMap without `data`.
  private struct StrictMap: KubernetesObject {
    static let resource = ConfigMap.resource
    var metadata: ObjectMeta
    var data: [String: String]
  }

  private func withClient(
    flags: [String] = [],
    _ body: (KubernetesClient, ServerProcess, _ port: Int) async throws -> Void
  ) async throws {
    let port = LoopbackPorts.next()
    let server = try ServerProcess(
      .keelson, flags: ["--listen-kube-urls", "https://127.0.0.1:\(port)"] + flags)
    defer { server.kill() }
    try await server.start(seconds: 120)
    try await body(
      KubernetesClient(kubeconfig: server.dataDirectory + "/kube/admin.kubeconfig"), server, port)
  }

  @Test("a partial type erases no unknown field, and its informer keeps no stale object")
  func partialTypes() async throws {
    try await withClient { client, _, _ in
      let ports: [Value] = [
        .object(["name": "a", "port": 1, "targetPort": 11]),
        .object(["name": "b", "port": 2, "targetPort": 22]),
      ]
      let spec = Value.object([
        "ports": .array(ports), "selector": .object(["app": "x"]), "type": "NodePort",
      ])
      let services = client.objects(Service.self)
      try await services.create(
        Service(.object(["metadata": .object(["name": "web"]), "spec": spec])))
      let partial = client.objects(PartialService.self)
      var web = try #require(try await partial.get("web"))
      web.spec = .init(ports: [.init(name: "c", port: 3), .init(name: "b", port: 20)])
      try await partial.update(web)
      let stored = try #require(try await services.get("web")).spec
      #expect(stored.raw["type"] == "NodePort")
      #expect(stored.raw["selector"] == nil)
      #expect(stored.ports.map { $0.raw["targetPort"] } == [3, 22])
      let stale = await #expect(throws: KubernetesError.self) { try await partial.update(web) }
      #expect(stale?.status == 409)

      let maps = client.objects(ConfigMap.self)
      try await maps.create(Self.map("a"))
      let informer = client.objects(StrictMap.self).informer(labels: "app=test")
      try await maps.create(Self.map("b"))
      var kinds: [Substring] = []
      for await event in informer {
        kinds.append("\(event)".prefix { $0 != "(" })
        if case .synced = event { try await maps.patch("a", .merge(.object(["data": .null]))) }
        if case .deleted = event { break }
        if case .failed = event { try await maps.delete("b") }
      }
      #expect(kinds == ["added", "added", "synced", "failed", "deleted"])
      #expect(informer.objects.map(\.metadata.name) == ["b"])
    }
  }

  @Test("an update of a partial type needs no right to get")
  func updateWithoutGet() async throws {
    let folder = try TemporaryDirectory()
    let tokens = folder.path + "/tokens.csv"
    try "list,list,1\nwatch,watch,2\n".write(toFile: tokens, atomically: true, encoding: .utf8)
    try await withClient(flags: ["--token-auth-file", tokens]) { admin, server, _ in
      let maps = admin.objects(ConfigMap.self)
      let kubeconfig = try String(
        contentsOfFile: server.dataDirectory + "/kube/admin.kubeconfig", encoding: .utf8
      )
      // The administrator's certificate would take precedence over a token.
      .replacing(/\n *client-\w+-data: \S+/, with: "")
      // Each user, role and object is named after the verb that the role has besides `update`.
      for verb: ByteString in ["list", "watch"] {
        let name = Value.object(["name": .string(verb)])
        let rule = Value.object([
          "apiGroups": .array([""]), "resources": .array(["configmaps"]),
          "verbs": .array(["update", .string(verb)]),
        ])
        try await admin.objects(Role.self).create(
          Role(.object(["metadata": name, "rules": .array([rule])])))
        let binding = Value.object([
          "metadata": name, "roleRef": .object(["kind": "Role", "name": .string(verb)]),
          "subjects": .array([.object(["kind": "User", "name": .string(verb)])]),
        ])
        try await admin.objects(RoleBinding.self).create(RoleBinding(binding))
        let created = try await maps.create(
          ConfigMap(.object(["metadata": name, "immutable": false, "data": .object(["key": "1"])])))

        let path = folder.path + "/kubeconfig"
        try kubeconfig.replacing(/token: \S+/, with: "token: \(verb)").write(
          toFile: path, atomically: true, encoding: .utf8)
        try await KubernetesClient(kubeconfig: path).objects(StrictMap.self)
          .update(StrictMap(metadata: created.metadata, data: ["key": "2"]))
        let stored = try #require(try await maps.get(verb))
        #expect(stored.data["key"] == "2")
        #expect((stored.raw["immutable"] != nil) == (verb == "list"))
      }
    }
  }

  @Test("finalizers hold an object, requests share connections, and a timeout ends them")
  func finalizersAndConnections() async throws {
    try await withClient { client, server, port in
      let maps = client.objects(ConfigMap.self)
      let created = try await maps.create(Self.map("a"))
      try await maps.addFinalizer("example.com/one", to: created)
      let stale = await #expect(throws: KubernetesError.self) {
        try await maps.addFinalizer("example.com/two", to: created)
      }
      #expect(stale?.status == 409)
      try await maps.delete("a")
      let held = try #require(try await maps.get("a"))
      #expect(held.isBeingDeleted && !created.isBeingDeleted)
      try await maps.removeFinalizer("example.com/one", from: held)
      try await maps.removeFinalizer("example.com/one", from: held)

      try await withThrowingTaskGroup { group in
        for _ in 0..<300 { group.addTask { try await maps.get("a") } }
        for try await found in group { #expect(found == nil) }
      }
      // The table also has the connections that were closed in the last minute.
      let sockets = try await run("/bin/cat", ["/proc/net/tcp"]).output
      let ends = sockets.ranges(of: String(format: " 0100007F:%04X ", port)).count
      #expect((2..<200).contains(ends))

      var impatient = client
      impatient.timeout = .milliseconds(50)
      server.process?.signal(SIGSTOP)
      // The signal takes effect a little later. Without the timeout, the request would outlast the wait.
      let outcome = Mutex<KubernetesError?>(nil)
      let requests = Task { [impatient] in
        do throws(KubernetesError) {
          while true { _ = try await impatient.objects(ConfigMap.self).get("a") }
        } catch { outcome.withLock { $0 = error } }
      }
      defer { requests.cancel() }
      try await waitUntil("the timeout", seconds: 90) { outcome.withLock { $0 != nil } }
      #expect(outcome.withLock { $0?.status } == nil)
    }
  }

  @Test("objects print as JSON, without the values of a Secret")
  func descriptions() {
    #expect(
      "\(Self.map("a"))" == #"{"data":{"key":"1"},"metadata":{"labels":{"app":"test"},"name":"a"}}"#
    )
    #expect("\(Secret(Self.map("a").raw))" == #"{"metadata":{"labels":{"app":"test"},"name":"a"}}"#)
  }

  private func runController(with server: String) async throws {
    try await runPythonTests(
      "replacement/controller", ["-k", server],
      environment: ["CONTROLLER": try Programs.ours("ControllerExample")])
  }

  @Test(
    "the example controller survives a restart and a 410",
    .enabled(if: Programs.hasPeers, Comment(rawValue: Programs.peersReason)))
  func controller() async throws { try await runController(with: "keelson") }

  @Test(
    "also with a kube-apiserver", .release, .long,
    .enabled(if: Programs.hasKubernetes, Comment(rawValue: Programs.kubernetesReason)))
  func peer() async throws { try await runController(with: "kube_apiserver") }
}
