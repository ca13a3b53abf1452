import KeelsonEtcdAPI
import KeelsonHTTPTransport
import KeelsonPrimitives
import Testing

@testable import keelson

@Suite("Flags that open or close the etcd port")
struct EtcdPortFlagTests {
  private static let kubernetes = "--listen-kube-urls=https://0.0.0.0:6443"

  private static func settings(_ arguments: [String]) throws -> ServerSettings {
    try ServerSettings(FlagValues(arguments, environment: [:]))
  }

  @Test("with the Kubernetes API, only explicit flags allow other origins and hosts")
  func webAccess() throws {
    #expect(try Self.settings([]).api.access == AccessRules())
    let flags = [Self.kubernetes, "--advertise-client-urls=http://store.example:2379"]
    let strict = try Self.settings(flags).api.access
    #expect(strict.isStrict && strict.origins.isEmpty)
    #expect(strict.hosts.contains("store.example") && !strict.hosts.contains("*"))
    let open = try Self.settings(flags + ["--cors=*", "--host-whitelist=*"]).api.access
    #expect(open.origins == ["*"] && open.hosts.contains("*"))
  }

  @Test("a listener is open unless it requires a client certificate")
  func openURLs() throws {
    func open(_ flags: [String]) throws -> [String] {
      EtcdPortExposure.openURLs(try Self.settings(flags)).map(\.text)
    }
    let (plain, secure) = ("http://10.0.0.1:1", "https://10.0.0.1:2")
    let tls = ["--listen-client-urls=\(secure)", "--cert-file=a", "--key-file=b"]
    let mutual = tls + [Self.kubernetes, "--trusted-ca-file=c"]
    let gateway = mutual + ["--listen-client-http-urls=\(plain)"]
    #expect(try open(tls) == [])
    #expect(try open(tls + [Self.kubernetes]) == [secure])
    #expect(try open(mutual) == [])
    #expect(try open(gateway) == [plain])
    #expect(try open(gateway + ["--enable-grpc-gateway=false"]) == [])
  }

  @Test("only loopback addresses and Unix sockets are local")
  func reach() {
    for host in ["127.0.0.1", "127.8.0.1", "::1", "0:0::1", "localhost"] {
      #expect(EtcdPortExposure.Reach(.tcp(host: host, port: 1)) == .loopback, "\(host)")
    }
    for host in ["0.0.0.0", "::", "10.0.0.127", "fd00::1", "127.example"] {
      #expect(EtcdPortExposure.Reach(.tcp(host: host, port: 1)) == .network, "\(host)")
    }
    #expect(EtcdPortExposure.Reach(.unix(path: "a")) == .socket)
  }
}
