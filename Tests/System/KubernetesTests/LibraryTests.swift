import KeelsonKubernetes
import ProcessHarness
import TestSupport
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
    "also with a kube-apiserver", .release,
    .enabled(if: Programs.hasKubernetes, Comment(rawValue: Programs.kubernetesReason)))
  func peer() async throws { try await runController(with: "kube_apiserver") }
}
