import KeelsonEtcdAPI
import KeelsonHTTPTransport
import KeelsonMember
import KeelsonPrimitives
import Testing

@testable import keelson

@Suite("Flags that open or close the etcd port")
struct EtcdPortFlagTests {
  private static let kubernetes = "--listen-kube-urls=https://0.0.0.0:6443"

  private static func settings(_ arguments: [String]) throws -> ServerSettings {
    try ServerSettings(FlagValues(arguments, environment: [:]))
  }

  @Test("only explicit flags allow other origins and hosts", arguments: [[], [kubernetes]])
  func webAccess(mode: [String]) throws {
    let flags = mode + ["--listen-client-urls=http://store.example:2379"]
    let rules = try Self.settings(flags).api.access
    #expect(rules.origins.isEmpty)
    #expect(rules.hosts.contains("store.example") && !rules.hosts.contains("*"))
    let open = try Self.settings(flags + ["--cors=*", "--host-whitelist=*"]).api.access
    #expect(open.origins == ["*"] && open.hosts.contains("*"))
  }

  @Test("the Kubernetes API moves the etcd API to a socket, and closes the peer port")
  func defaults() throws {
    let settings = try Self.settings([Self.kubernetes, "--data-dir=/srv/./store/"])
    #expect(settings.clientURLs.map(\.text) == ["unix:///srv/store/etcd.sock"])
    #expect(settings.member.clientURLs == ["unix:///srv/store/etcd.sock"])
    #expect(OpenPorts(settings).closedToPeers == settings.peers.listenURLs)

    let etcd = try Self.settings([])
    #expect(etcd.clientURLs.map(\.text) == ["http://localhost:2379"])
    #expect(OpenPorts(etcd).needingLogin.isEmpty && OpenPorts(etcd).closedToPeers.isEmpty)

    #expect(throws: FlagError.self) {
      try Self.settings([Self.kubernetes, "--advertise-client-urls=http://127.0.0.1:2379"])
    }
    let deep = try DefaultSocket(dataDirectory: "/" + String(repeating: "a", count: 100))
    #expect(throws: FlagError.self) { try deep.checkPath() }
  }

  @Test("a TCP port needs a login unless it requires a client certificate")
  func needingLogin() throws {
    func urls(_ flags: [String]) throws -> [String] {
      OpenPorts(try Self.settings(flags)).needingLogin.map(\.text)
    }
    let (plain, secure) = ("http://10.0.0.1:1", "https://10.0.0.1:2")
    let tls = ["--listen-client-urls=\(secure),unix://s", "--cert-file=a", "--key-file=b"]
    let mutual = tls + [Self.kubernetes, "--trusted-ca-file=c"]
    let gateway = mutual + ["--listen-client-http-urls=\(plain)"]
    #expect(try urls(tls) == [])
    #expect(try urls(tls + [Self.kubernetes]) == [secure])
    #expect(try urls(mutual) == [])
    #expect(try urls(gateway) == [plain])
    #expect(try urls(gateway + ["--enable-grpc-gateway=false"]) == [])
    #expect(try urls(gateway + ["--allow-unauthenticated-etcd"]) == [])
  }

  @Test("a member with peers needs a peer CA, or the flag")
  func peers() throws {
    func isRefused(_ flags: [String], isAlone: Bool = false) throws -> Bool {
      let ports = OpenPorts(try Self.settings([Self.kubernetes] + flags))
      return (try? ports.checkPeers(isAlone: isAlone)) == nil
    }
    let secure = ["--listen-peer-urls=https://10.0.0.1:2"]
    let pair = secure + ["--peer-cert-file=a", "--peer-key-file=b"]
    #expect(try !isRefused([], isAlone: true))
    #expect(try isRefused([]))
    #expect(try isRefused(secure + ["--peer-auto-tls"]))
    #expect(try isRefused(pair))
    #expect(try !isRefused(pair + ["--peer-trusted-ca-file=c"]))
    #expect(try !isRefused(["--allow-unauthenticated-etcd"]))
  }

  @Test("an open port is a warning on loopback, and an error elsewhere")
  func reach() throws {
    func isError(_ host: String) throws -> Bool {
      let url = try ListenURL("http://\(host):1", flag: "listen-client-urls")
      let problem = try #require(EtcdPortExposure.problem(clientURLs: [url], peerURLs: []))
      return problem.level == .error
    }
    for host in ["127.0.0.1", "127.8.0.1", "[::1]", "[0:0::1]", "localhost"] {
      #expect(try !isError(host), "\(host)")
    }
    for host in ["0.0.0.0", "[::]", "10.0.0.127", "[fd00::1]", "127.example"] {
      #expect(try isError(host), "\(host)")
    }
  }
}
