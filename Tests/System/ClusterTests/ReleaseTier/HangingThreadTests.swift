import Foundation
import KeelsonClient
import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

@Suite("a member with a thread that hangs", .release)
struct HangingThreadTests {
  private enum Role: CaseIterable {
    case onlyMember, leader, follower
  }

  private static func get(_ url: String) async throws -> (status: Int, body: String) {
    let words = ["-sk", "--noproxy", "*", "--max-time", "30", "-w", "%{http_code}", url]
    let output = try await run("/usr/bin/curl", words, seconds: 60).output
    return (Int(output.suffix(3)) ?? 0, String(output.dropLast(3)))
  }

  /// Until its next Raft tick is due, a leader confirms reads on an event loop, without the replica thread.
  private static func firstFailure(of url: String) async throws -> String {
    try await eventually("\(url) to fail") {
      let response = try await get(url)
      return response.status == 200 ? nil : response.body
    }
  }

  private static func waitFor(problem: String, toBe value: Int, at url: String) async throws {
    let line = "keelson_problem{problem=\"\(problem)\"} \(value)"
    try await waitUntil(line, seconds: 120) {
      try await Task.sleep(for: .milliseconds(500))
      return try await get(url + "/metrics").body.contains(line)
    }
  }

  @Test("reports controllers that make no progress, until they do")
  func stalledControllers() async throws {
    let flags = ["--listen-kube-urls", "https://127.0.0.1:\(LoopbackPorts.next())"]
    try await withServer(.keelson, flags: flags) { server in
      let url = "http://" + server.endpoint
      let thread = try await StoppedThread("keelson-kube", of: try #require(server.process).pid)
      do {
        defer { thread.resume() }
        #expect(!server.log.contains("controllers_stalled"))
        try await Self.waitFor(problem: "controllers_stalled", toBe: 1, at: url)
        #expect(try await Self.get(url + "/readyz?include=kubernetes").status == 200)
      }
      try await Self.waitFor(problem: "controllers_stalled", toBe: 0, at: url)
      #expect(server.log.contains("they have made no progress for a minute"))
    }
  }

  @Test(
    "is alive but not ready on every port, until the replica runs again",
    arguments: TestSettings.size([Role.onlyMember, .leader], long: Role.allCases))
  private func probes(role: Role) async throws {
    let cluster = try TestCluster(role == .onlyMember ? 1 : 3)
    var urls: [String: (metrics: String, kube: String)] = [:]
    for node in cluster.nodes {
      let metrics = "http://127.0.0.1:\(LoopbackPorts.next())"
      let kube = "https://127.0.0.1:\(LoopbackPorts.next())"
      urls[node.name] = (metrics, kube)
      try cluster.start(
        node, extra: ["--listen-metrics-urls", metrics, "--listen-kube-urls", kube])
    }
    let leader = try await cluster.leader()
    let node = role == .follower ? try #require(cluster.nodes.first { $0 !== leader }) : leader
    let (metrics, kube) = try #require(urls[node.name])
    let etcd = "http://127.0.0.1:\(node.clientPort)"
    var reads = [kube + "/readyz", kube + "/healthz", kube + "/readyz?exclude=etcd"]
    var others = [kube + "/livez", kube + "/readyz?exclude=etcd&exclude=etcd-readiness"]
    for base in [etcd, metrics] {
      reads += ["/readyz", "/readyz/linearizable_read?exclude=linearizable_read", "/health"]
        .map { base + $0 }
      others += [
        "/livez", "/readyz/serializable_read", "/readyz?exclude=linearizable_read",
        "/health?serializable=true",
      ].map { base + $0 }
    }
    func allPass() async throws {
      for url in reads {
        try await waitUntil(url, seconds: 60) { try await Self.get(url).status == 200 }
      }
    }
    try await allPass()

    let thread = try await StoppedThread(replicaOf: try #require(node.process).pid)
    do {
      defer { thread.resume() }
      async let kubeReady = Self.firstFailure(of: kube + "/readyz")
      let etcdReady = try await Self.firstFailure(of: etcd + "/readyz")
      #expect(etcdReady.contains("[-]linearizable_read failed"), "\(etcdReady)")
      #expect(etcdReady.contains("[+]serializable_read ok"), "\(etcdReady)")
      #expect(try await kubeReady.contains("[-]etcd-readiness failed"))
      for url in reads {
        #expect(try await Self.get(url).status == (url.hasPrefix(kube) ? 500 : 503), "\(url)")
      }
      for url in others { #expect(try await Self.get(url).status == 200, "\(url)") }
      if role == .onlyMember { try await Self.waitFor(problem: "reads_fail", toBe: 1, at: etcd) }
    }
    try await allPass()
    if role == .onlyMember { try await Self.waitFor(problem: "reads_fail", toBe: 0, at: etcd) }
    withExtendedLifetime(cluster) {}
  }

  @Test("ends its watches on both APIs and refuses new ones, until the replica runs again")
  func watches() async throws {
    let folder = try TemporaryDirectory()
    let tokens = folder.path + "/tokens.csv"
    try "secret,admin,1,system:masters\n".write(toFile: tokens, atomically: true, encoding: .utf8)
    let kube = "https://127.0.0.1:\(LoopbackPorts.next())"
    let cluster = try TestCluster(3)
    let node = cluster.nodes[0]
    try cluster.start(node, extra: ["--listen-kube-urls", kube, "--token-auth-file", tokens])
    for other in cluster.nodes.dropFirst() { try cluster.start(other) }
    try await cluster.moveLeader(to: node, among: cluster.nodes)
    try await waitUntil("the API", seconds: 60) {
      try await Self.get(kube + "/readyz").status == 200
    }

    func kubeWatch(expecting status: Int) async throws -> ChildProcess {
      let url = kube + "/api/v1/namespaces?watch=1&resourceVersion=0"
      let words = ["-sikN", "--http1.1", "--noproxy", "*", "--oauth2-bearer", "secret", url]
      let curl = try ChildProcess("/usr/bin/curl", words, in: folder.path)
      try await waitUntil("a response") { curl.output.contains("{") }
      #expect(curl.output.hasPrefix("HTTP/1.1 \(status)"))
      return curl
    }
    let curl = try await kubeWatch(expecting: 200)
    let endpoints = cluster.nodes.map { "http://\($0.host):\($0.clientPort)" }
    var request = WatchRequest(.key("news"))
    request.announcesCreation = true
    let watch = try StoreClient(Configuration(endpoints: endpoints)).watch(request)
    var responses = watch.makeAsyncIterator()
    _ = try await responses.next()

    let thread = try await StoppedThread(replicaOf: try #require(node.process).pid)
    do {
      defer { thread.resume() }
      #expect(try await curl.wait(seconds: 90) == 0)
      _ = try await kubeWatch(expecting: 503)
      #expect(try await Self.get(endpoints[0] + "/health").body.contains("NO LEADER"))
      try await cluster.nodes[1].control("put", "news", "1")
      #expect(try await responses.next()?.events.first?.record.valueText == "1")
      for path in ["/livez", "/health?serializable=true"] {
        #expect(try await Self.get(endpoints[0] + path).status == 200)
      }
    }
    try await node.control("put", "news", "2")
    try await waitUntil("the recovery") { node.log.contains("the replica runs again") }
    try await kubeWatch(expecting: 200).kill()
    let metrics = try await Self.get(endpoints[0] + "/metrics").body
    #expect(metrics.contains(/\netcd_server_heartbeat_send_failures_total [1-9]/))
    withExtendedLifetime(cluster) {}
  }
}
