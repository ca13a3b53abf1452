import Foundation
import KeelsonHTTPTransport
import KeelsonProcessHarness
import Testing

@Suite("access control of the gateway", .serialized)
struct GatewayAccessTests {
  /// The status and the body of one request.
  private static func sendRequest(
    _ server: ServerProcess, _ path: String, _ body: String? = nil, _ options: [String] = []
  ) async throws -> (status: Int, head: String, body: String) {
    var words = ["-sSi", "--max-time", "20", "http://" + server.endpoint + path]
    if let body { words += ["-X", "POST", "-d", body] }
    let reply = try await run("/usr/bin/curl", words + options)
    let text = reply.output.replacingOccurrences(of: "\r\n", with: "\n")
    let parts = text.components(separatedBy: "\n\n")
    let status = text.split(separator: " ").dropFirst().first.flatMap { Int($0) }
    return (status ?? 0, parts[0].lowercased(), parts.dropFirst().joined(separator: "\n\n"))
  }

  private static let kinds: [ServerProcess.Kind] =
    Programs.hasPeers ? [.etcd, .underTest] : [.underTest]

  @Test("origins and host names outside the lists are refused", arguments: kinds)
  func lists(_ kind: ServerProcess.Kind) async throws {
    let flags = ["--cors", "http://a.example:80", "--host-whitelist", "127.0.0.1,store.example"]
    try await withServer(kind, flags: flags) { server in
      let key = #"{"key":"YQ=="}"#
      let known = try await Self.sendRequest(
        server, "/v3/kv/range", key, ["-H", "Origin: http://a.example:80"])
      #expect(known.status == 200)
      #expect(known.head.contains("access-control-allow-origin: http://a.example:80"))
      let unknown = try await Self.sendRequest(
        server, "/v3/kv/range", key, ["-H", "Origin: http://b.example"])
      // etcd executes the request, and only hides the response from the page.
      #expect(unknown.status == (kind == .etcd ? 200 : 403))
      #expect(!unknown.head.contains("access-control"))
      for (host, status) in [
        ("store.example", 200), ("store.example:2379", 200), ("evil.example", 421),
        ("evil.example:2379", 421),
      ] {
        let reply = try await Self.sendRequest(
          server, "/v3/kv/range", key, ["-H", "Host: \(host)"])
        #expect(reply.status == status, "\(host)")
        // Keelson answers probes under any name, because it checks hosts by default.
        let probe = try await Self.sendRequest(server, "/health", nil, ["-H", "Host: \(host)"])
        #expect(probe.status == (kind == .etcd ? status : 200))
      }
    }
  }

  @Test("--enable-grpc-gateway=false does not affect the other HTTP endpoints", arguments: kinds)
  func switchedOff(_ kind: ServerProcess.Kind) async throws {
    try await withServer(kind, flags: ["--enable-grpc-gateway=false"]) { server in
      let refused = try await Self.sendRequest(server, "/v3/kv/range", #"{"key":"YQ=="}"#)
      #expect(refused.status == 404)
      let health = try await Self.sendRequest(server, "/health")
      #expect(health.status == 200)
    }
  }

  @Test("gateway calls are authorized by the token of each call", arguments: kinds)
  func tokens(_ kind: ServerProcess.Kind) async throws {
    try await withServer(kind) { server in
      for (path, body) in [
        ("user/add", #"{"name":"root","password":"r"}"#),
        ("user/grant", #"{"user":"root","role":"root"}"#),
        ("user/add", #"{"name":"u","password":"p"}"#), ("role/add", #"{"name":"reader"}"#),
        ("role/grant", #"{"name":"reader","perm":{"permType":"READ","key":"YQ=="}}"#),
        ("user/grant", #"{"user":"u","role":"reader"}"#), ("enable", "{}"),
      ] {
        let reply = try await Self.sendRequest(server, "/v3/auth/" + path, body)
        #expect(reply.status == 200, "\(path): \(reply.body)")
      }
      let login = try await Self.sendRequest(
        server, "/v3/auth/authenticate", #"{"name":"u","password":"p"}"#)
      let match = try #require(login.body.firstMatch(of: /"token":"([^"]+)"/))
      let own = ["-H", "Authorization: \(match.1)"]
      let wrong = try await Self.sendRequest(
        server, "/v3/auth/authenticate", #"{"name":"u","password":"x"}"#)
      #expect(wrong.status == 400)
      let a = #"{"key":"YQ=="}"#
      #expect(try await Self.sendRequest(server, "/v3/kv/range", a).status == 400)
      #expect(try await Self.sendRequest(server, "/v3/kv/range", a, own).status == 200)
      #expect(
        try await Self.sendRequest(server, "/v3/kv/range", #"{"key":"Yg=="}"#, own).status == 403)
      #expect(try await Self.sendRequest(server, "/v3/kv/put", a, own).status == 403)
      #expect(
        try await Self.sendRequest(server, "/v3/kv/range", a, ["-H", "Authorization: forged"])
          .status
          == 401)
      let lock = try await Self.sendRequest(server, "/v3/lock/lock", #"{"name":"bG9jaw=="}"#, own)
      #expect(lock.body.contains("permission denied"))
      let nobody = try await Self.sendRequest(server, "/v3/lock/lock", #"{"name":"bG9jaw=="}"#)
      #expect(nobody.body.contains("user name is empty"))
    }
  }

  @Test("maintenance responses match etcd's field by field", arguments: kinds)
  func maintenance(_ kind: ServerProcess.Kind) async throws {
    try await withServer(kind) { server in
      let status = try await Self.sendRequest(server, "/v3/maintenance/status", "{}")
      // On an empty store some fields are zero, but all are present.
      for name in ["dbSize", "dbSizeInUse", "raftIndex", "raftTerm", "raftAppliedIndex", "leader"] {
        #expect(status.body.contains(#""\#(name)":""#), "\(name): \(status.body)")
      }
      #expect(try await Self.sendRequest(server, "/v3/maintenance/defragment", "{}").body == "{}")
      let snapshot = try await Self.sendRequest(server, "/v3/maintenance/snapshot", "{}")
      let lines = snapshot.body.split(separator: "\n")
      #expect(lines.last?.hasPrefix(#"{"result":{"blob":""#) == true)
      #expect(!snapshot.body.contains("header"))
      // A stream that fails before its first message.
      for body in [#"{"name":"root","password":"r"}"#, #"{"user":"root","role":"root"}"#] {
        let path = body.contains("user") ? "grant" : "add"
        #expect(try await Self.sendRequest(server, "/v3/auth/user/" + path, body).status == 200)
      }
      #expect(try await Self.sendRequest(server, "/v3/auth/enable", "{}").status == 200)
      let refused = try await Self.sendRequest(server, "/v3/maintenance/snapshot", "{}")
      #expect(refused.status >= 400 && refused.body.hasPrefix(#"{"error":{""#), "\(refused)")
      #expect(refused.body.contains("user name is empty"))
      if kind == .keelson { #expect(refused.body.contains(#""code":3,"#)) }
    }
  }
}
