import Foundation
import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

@Suite("the etcd port of a member that serves the Kubernetes API", .serialized)
struct EtcdPortTests {
  private static var kubernetes: [String] {
    ["--listen-kube-urls", "https://127.0.0.1:\(LoopbackPorts.next())"]
  }

  @Test(
    "web pages of other origins and rebound names neither read nor write", .release,
    .enabled(if: Browser.isInstalled, "there is no chromedriver: run `make test-release` on Debian")
  )
  func webPages() async throws {
    let flags = Self.kubernetes + ["--host-whitelist=listed.test"]
    try await withServer(.keelson, flags: flags) { server in
      let control = try Programs.ours("keelsonctl")
      let put = "http://\(server.endpoint)/v3/kv/put"
      try await Browser.with { browser in
        /// The status of a POST that writes the key "page": 0 for an opaque response, -1 for one that is blocked.
        func post(_ url: String, _ options: String = "") async throws -> Int {
          try await browser.value(
            """
            return fetch("\(url)", { method: "POST", body: '{"key":"cGFnZQ=="}', \(options) })
              .then(response => response.status, () => -1)
            """)
        }
        // Any document of another origin will do.
        try await browser.open("http://other.test:\(server.metricsPort)/version")
        #expect(try await post(put) == -1)
        #expect(try await post(put, "headers: { 'content-type': 'application/json' }") == -1)
        // These are sent without a preflight, the second with `Origin: null`.
        #expect(try await post(put, "mode: 'no-cors'") == 0)
        #expect(try await post(put, "mode: 'no-cors', referrerPolicy: 'no-referrer'") == 0)

        try await browser.open("http://rebound.test:\(server.clientPort)/version")
        #expect(try await browser.text.contains("etcdserver"))
        #expect(try await post("/v3/kv/put") == 421)
        #expect(try await post("/v3beta/kv/put") == 421)

        // The peer port takes gRPC only over HTTP/2, which browsers do not speak without TLS.
        try await browser.open("http://rebound.test:\(server.peerPort)/version")
        let grpc = "headers: { 'content-type': 'application/grpc' }"
        #expect(try await post("/keelson.peer.v1.Peer/Members", grpc) == 405)
        #expect(try await server.control(["get", "page"], program: control).output == "")

        for host in ["127.0.0.1", "listed.test"] {
          try await browser.open("http://\(host):\(server.clientPort)/")
          // The member list comes from the gateway.
          try await browser.waits(for: "http://\(server.endpoint)")
          try await browser.waits(for: "The etcd API has no authentication")
          #expect(try await post("/v3/kv/put") == 200)
        }
        #expect(try await server.control(["get", "page"], program: control).output != "")
      }
      #expect(server.log.contains("no authentication: every local user can"))
    }
  }

  @Test(
    "the log and the metric follow `auth enable` and `auth disable`",
    .enabled(if: Network.isAvailable, "network namespaces cannot be made"))
  func exposure() async throws {
    let network = try Network(count: 1)
    let url = "http://\(network.host(0)):2379"
    let server = try ServerProcess(
      .keelson, flags: Self.kubernetes + ["--listen-client-urls", url])
    defer { server.kill() }
    try await server.start(wrapper: network.wrapper(0))
    func control(_ line: String) async throws {
      let words = ["--endpoints", url] + line.split(separator: " ").map(String.init)
      #expect(try await run(try Programs.ours("keelsonctl"), words).code == 0, "\(line)")
    }
    func expect(gauge: Int, warnings: Int) async throws {
      let name = "keelson_etcd_port_unauthenticated"
      for (path, text) in [("metrics", "\n\(name) "), ("metrics/recent", "\(name)\":")] {
        try await waitUntil("\(gauge) in /\(path)") {
          let page = try await run("/usr/bin/curl", ["-s", "--noproxy", "*", "\(url)/\(path)"])
          return page.output.contains("\(text)\(gauge)")
        }
      }
      let isLogged = try await server.process?.wait(seconds: 30) {
        ($0.output + $0.errors).ranges(of: "no authentication: every client").count == warnings
      }
      #expect(isLogged == true, "\(server.log)")
    }
    try await control("user add root:secret")
    try await control("user grant-role root root")
    try await expect(gauge: 1, warnings: 1)
    try await control("auth enable")
    try await expect(gauge: 0, warnings: 1)
    try await control("--user root:secret auth disable")
    try await expect(gauge: 1, warnings: 2)
    withExtendedLifetime(network) {}
  }
}
