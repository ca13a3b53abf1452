import Foundation
import KeelsonEtcdProtocol
import KeelsonHTTPTransport
import KeelsonProcessHarness
import KeelsonTestPeers
import KeelsonTestSupport
import SwiftProtobuf
import Testing

/// How a server binds its addresses and reports readiness. Each test runs against etcd and Keelson.
@Suite(
  "starting as etcd does", .serialized,
  .enabled(if: Programs.hasPeers, Comment(rawValue: Programs.peersReason)))
struct StartTests {
  private static let both = [ServerProcess.Kind.etcd, .keelson]

  @Test(
    "URLs without a port, with a path or without IPv6's brackets are refused, wherever a URL is taken",
    arguments: both)
  func urls(_ kind: ServerProcess.Kind) async throws {
    let cases = [
      ("http://::1:2379", "does not have the form \"host:port\": http://::1:2379"),
      ("http://127.0.0.1", "does not have the form \"host:port\": http://127.0.0.1"),
      ("http://127.0.0.1:2379/", "must not contain a path: http://127.0.0.1:2379/"),
    ]
    for flag in [
      "listen-client-urls", "advertise-client-urls", "listen-peer-urls",
      "initial-advertise-peer-urls", "listen-metrics-urls",
    ] {
      for (url, reason) in cases {
        let server = try ServerProcess(kind, flags: ["--" + flag, url])
        let process = try server.launch()
        #expect(try await process.wait(seconds: 30) != 0, "\(flag) \(url)")
        #expect(server.log.contains(reason), "\(flag): \(server.log.prefix(400))")
      }
    }
    try await withServer(kind) { server in
      let list = try await server.control(["member", "list"])
      let id = try #require(list.output.split(separator: ",").first).description
      for (url, reason) in cases {
        for command in [["member", "add", "m2"], ["member", "update", id]] {
          let reply = try await server.control(command + ["--peer-urls", url])
          #expect(reply.code != 0)
          #expect(reply.errors.contains(reason), "\(reply.errors)")
        }
      }
    }
  }

  @Test("a restore rejects an unusable URL")
  func restore() async throws {
    let folder = try TemporaryDirectory()
    let file = folder.path + "/s.db"
    try await withServer(.keelson) { server in
      let saved = try await server.control(["snapshot", "save", file])
      #expect(saved.code == 0, "\(saved.errors)")
    }
    for program in [try Programs.peer("bin/etcdutl"), try Programs.ours("keelsonctl")] {
      for url in ["http://::1:2380", "http://127.0.0.1", "http://127.0.0.1:2380/x"] {
        for flags in [
          ["--initial-advertise-peer-urls", url],
          [
            "--initial-cluster", "default=http://127.0.0.1:1,b=\(url)",
            "--initial-advertise-peer-urls", "http://127.0.0.1:1",
          ],
        ] {
          let reply = try await run(
            program, ["snapshot", "restore", file, "--data-dir", folder.path + "/new"] + flags)
          #expect(reply.code != 0, "\(program) \(flags)")
          #expect((reply.output + reply.errors).contains(url))
        }
      }
    }
  }

  @Test("http and https URLs of one address share its port, for gRPC and pages", arguments: both)
  func bothSchemes(_ kind: ServerProcess.Kind) async throws {
    let certificates = try Certificates()
    let port = LoopbackPorts.next()
    let flags = [
      "--listen-client-urls", "http://127.0.0.1:\(port),https://127.0.0.1:\(port)",
      "--advertise-client-urls", "https://127.0.0.1:\(port)",
      "--cert-file", certificates.path("server.pem"), "--key-file", certificates.path("server.key"),
      "--trusted-ca-file", certificates.path("ca.pem"), "--client-cert-auth",
    ]
    try await withServer(kind, flags: flags) { server in
      let plain = try await WireClient(port: port)
      let secure = try await WireClient(
        port: port,
        tls: .client(
          authorityFile: certificates.path("ca.pem"),
          certificateFile: certificates.path("client.pem"),
          privateKeyFile: certificates.path("client.key")))
      let revision = try await plain.put("a", "b").header.revision
      #expect(try await secure.put("a", "c").header.revision == revision + 1)
      let shown = [
        "--cacert", certificates.path("ca.pem"), "--cert", certificates.path("client.pem"),
        "--key", certificates.path("client.key"), "https://127.0.0.1:\(port)/health",
      ]
      for words in [["http://127.0.0.1:\(port)/health"], shown] {
        let page = try await run("/usr/bin/curl", ["-sS", "--max-time", "10"] + words)
        #expect(page.output.contains("\"health\":\"true\""), "\(words): \(page.errors)")
      }
      // A TLS client must still present a certificate.
      let stranger = try await run(
        "/usr/bin/curl",
        ["-sS", "--max-time", "10", "--cacert", certificates.path("ca.pem"), shown.last!])
      #expect(stranger.code != 0)
      // The log names the address on which certificates are not enforced.
      let warning = server.log.split(separator: "\n").first {
        $0.contains("\"warn\"") && $0.contains("http://127.0.0.1:\(port)")
          && $0.contains("client-cert-auth")
      }
      #expect(warning != nil, "\(server.log)")
      await plain.connection.close()
      await secure.connection.close()
    }
  }

  /// Whether this machine has IPv6 addresses.
  private static let hasIPv6 =
    (try? String(contentsOfFile: "/proc/net/if_inet6", encoding: .utf8))?.contains(" lo\n") == true

  @Test(
    "0.0.0.0 listens on both IPv4 and IPv6",
    .enabled(if: hasIPv6, "there is no IPv6 here"), arguments: both)
  func families(_ kind: ServerProcess.Kind) async throws {
    let (port, peer) = (LoopbackPorts.next(), LoopbackPorts.next())
    let flags = [
      "--listen-client-urls", "http://0.0.0.0:\(port)", "--listen-peer-urls",
      "http://0.0.0.0:\(peer)",
    ]
    try await withServer(kind, flags: flags) { _ in
      for host in ["127.0.0.1", "[::1]"] {
        for page in ["\(port)/health", "\(peer)/version"] {
          let reply = try await run(
            "/usr/bin/curl", ["-sS", "-g", "--max-time", "10", "http://\(host):\(page)"])
          #expect(reply.code == 0 && reply.output.hasPrefix("{"), "\(reply.errors)")
        }
      }
    }
  }

  @Test("systemd is notified when the server is ready for clients", arguments: both)
  func notify(_ kind: ServerProcess.Kind) async throws {
    let folder = try TemporaryDirectory()
    let socket = try NotifySocket(folder.path + "/notify")
    let server = try ServerProcess(kind)
    defer { server.kill() }
    try await server.start(wrapper: ["/usr/bin/env", "NOTIFY_SOCKET=\(socket.path)"])
    var told = ""
    try await waitUntil("READY=1, after \(told)") {
      told += socket.receive()
      return told.contains("READY=1")
    }
  }
}

/// A stand-in for systemd's notification socket.
private final class NotifySocket {
  let path: String
  private let descriptor: Int32

  init(_ path: String) throws {
    self.path = path
    descriptor = socket(AF_UNIX, Int32(SOCK_DGRAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
    var address = sockaddr_un()
    address.sun_family = sa_family_t(AF_UNIX)
    withUnsafeMutableBytes(of: &address.sun_path) { $0.copyBytes(from: Array(path.utf8)) }
    let length = socklen_t(MemoryLayout<sockaddr_un>.size)
    let isBound = withUnsafePointer(to: &address) {
      $0.withMemoryRebound(to: sockaddr.self, capacity: 1) { bind(descriptor, $0, length) == 0 }
    }
    guard isBound else { throw HarnessError("cannot listen at \(path)") }
  }

  deinit { close(descriptor) }

  /// Returns the messages received since the last call.
  func receive() -> String {
    var bytes = [UInt8](repeating: 0, count: 4_096)
    let count = recv(descriptor, &bytes, bytes.count, Int32(MSG_DONTWAIT))
    return count > 0 ? String(decoding: bytes.prefix(count), as: UTF8.self) + "\n" : ""
  }
}
