import Foundation
import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

/// If no real kube-apiserver is installed, a stub replaces it and reports its arguments.
@Suite(
  "the kube-apiserver example", .serialized,
  .enabled(if: Programs.hasPeers, Comment(rawValue: Programs.peersReason)))
struct ControlPlaneTests {
  private static let script = Documents.root + "/examples/kube-apiserver/control-plane"

  private static func made() async throws -> TemporaryDirectory {
    let folder = try TemporaryDirectory()
    let response = try await run(script, ["certificates", folder.path], seconds: 60)
    #expect(response.code == 0, "\(response.errors)")
    return folder
  }

  @Test("shellcheck finds nothing in the scripts that are shown or shipped")
  func shellcheck() async throws {
    let scripts = [
      "examples/kube-apiserver/control-plane", "examples/clients/shell/settings.sh",
      "scripts/build/run-with-samples", "scripts/build/install-host-packages",
      "deploy/debian/preinst",
      "scripts/build/install-programs", "scripts/release/package",
      "scripts/release/check-checkout", "scripts/release/assemble", "scripts/release/merge",
      "deploy/debian/postinst", "deploy/debian/prerm", "deploy/debian/postrm",
      "deploy/systemd/check-unit", "deploy/install.sh", "deploy/check-manifests",
    ]
    let response = try await run(
      try Programs.peer("bin/shellcheck"),
      ["--severity=style", "--exclude=SC1091"] + scripts.map { Documents.root + "/" + $0 })
    #expect(response.code == 0, "\(response.output)")
  }

  @Test("invalid arguments print the usage")
  func usage() async throws {
    for words in [[], ["certificates"], ["start", "/tmp"]] {
      let response = try await run(Self.script, words)
      #expect(response.code == 2)
      #expect(response.errors.contains("control-plane kube-apiserver FOLDER"), "\(response.errors)")
    }
  }

  @Test("certificates verify for their purpose, and only against their own CA")
  func certificates() async throws {
    let folder = try await Self.made()
    let cases = [
      ("store", "store-ca", "sslserver", true), ("store-client", "store-ca", "sslclient", true),
      ("apiserver", "ca", "sslserver", true), ("admin", "ca", "sslclient", true),
      ("store-client", "store-ca", "sslserver", false), ("admin", "store-ca", "sslclient", false),
      ("store-client", "ca", "sslclient", false),
    ]
    for (name, authority, purpose, isValid) in cases {
      let response = try await run(
        "/usr/bin/openssl",
        [
          "verify", "-CAfile", "\(folder.path)/\(authority).crt", "-purpose", purpose,
          "\(folder.path)/\(name).crt",
        ])
      #expect((response.code == 0) == isValid, "\(name): \(response.errors)")
    }
    for file in try FileManager.default.contentsOfDirectory(atPath: folder.path)
    where file.hasSuffix(".key") {
      let mode = try FileManager.default.attributesOfItem(atPath: folder.path + "/" + file)
      #expect(mode[.posixPermissions] as? Int == 0o600, "\(file)")
    }
    let config = try await run(
      try Programs.peer("bin/kubectl"),
      ["--kubeconfig", folder.path + "/kubeconfig", "config", "view", "-o", "jsonpath={..server}"])
    #expect(config.output == "https://127.0.0.1:6443", "\(config.errors)")
  }

  @Test("the store starts, and accepts only the API server's certificate")
  func store() async throws {
    let folder = try await Self.made()
    let ports = [LoopbackPorts.next(), LoopbackPorts.next()]
    let child = try ChildProcess(
      Self.script, ["keelson", folder.path],
      environment: [
        "KEELSON": try Programs.ours("keelson"), "STORE_PORT": "\(ports[0])",
        "PROBE_PORT": "\(ports[1])",
      ], in: folder.path)
    defer { child.kill() }
    try await child.waitUntilReady()
    let flags = try await apiServerFlags(folder, storePort: ports[0])
    func flag(_ name: String) -> String {
      flags.first { $0.hasPrefix("--\(name)=") }?.drop { $0 != "=" }.dropFirst().description ?? ""
    }
    let words = ["--endpoints", flag("etcd-servers"), "--cacert", flag("etcd-cafile")]
    let key = "/registry/namespaces/default"
    let known = words + ["--cert", flag("etcd-certfile"), "--key", flag("etcd-keyfile")]
    let stranger =
      words + ["--cert", folder.path + "/admin.crt", "--key", folder.path + "/admin.key"]
    for (credentials, isIn) in [(known, true), (words, false), (stranger, false)] {
      let response = try await run(
        try Programs.peer("bin/etcdctl"),
        credentials + ["--command-timeout=\(isIn ? 30 : 2)s", "put", key, "x"],
        environment: ["ETCDCTL_API": "3"])
      #expect((response.code == 0) == isIn, "\(response.output)\(response.errors)")
    }
    let probe = try await run(
      "/usr/bin/curl", ["-sS", "--max-time", "10", "http://127.0.0.1:\(ports[1])/readyz"])
    #expect(probe.output == "ok\n")
    child.signal(SIGTERM)
    #expect(try await child.wait(seconds: 30) == 0)
  }

  @Test(
    "the API server starts on the store, and serves",
    .enabled(if: Programs.hasKubernetes, Comment(rawValue: Programs.kubernetesReason)))
  func server() async throws {
    let ports = (0..<3).map { _ in "\(LoopbackPorts.next())" }
    let environment = [
      "KEELSON": try Programs.ours("keelson"),
      "KUBE_APISERVER": try Programs.peer("kubernetes/bin/kube-apiserver"),
      "STORE_PORT": ports[0], "PROBE_PORT": ports[1], "API_PORT": ports[2],
    ]
    let folder = try TemporaryDirectory()
    let made = try await run(
      Self.script, ["certificates", folder.path], environment: environment, seconds: 60)
    #expect(made.code == 0, "\(made.errors)")
    let children = try ["keelson", "kube-apiserver"].map {
      try ChildProcess(
        Self.script, [$0, folder.path], environment: environment, in: folder.path)
    }
    defer { for child in children { child.kill() } }
    let server = children[1]
    let listens = try await server.wait(seconds: 120) { $0.errors.contains("Serving securely") }
    try #require(listens, "\(server.errors)")
    try await waitUntil("the namespace default: \(server.errors)", seconds: 120) {
      let response = try await run(
        try Programs.peer("bin/kubectl"),
        [
          "--kubeconfig", folder.path + "/kubeconfig", "get", "namespaces", "-o",
          "jsonpath={.items[*].metadata.name}",
        ], environment: ["HOME": folder.path])
      return response.output.split(separator: " ").contains("default")
    }
  }

  /// Returns the flags with which the script starts the API server, as reported by a stub.
  private func apiServerFlags(
    _ folder: TemporaryDirectory, storePort: Int
  ) async throws -> [String] {
    let standIn = folder.path + "/kube-apiserver"
    try "#!/bin/sh\nprintf '%s\\n' \"$@\"\n".write(
      toFile: standIn, atomically: true, encoding: .utf8)
    try FileManager.default.setAttributes([.posixPermissions: 0o700], ofItemAtPath: standIn)
    let response = try await run(
      Self.script, ["kube-apiserver", folder.path],
      environment: ["KUBE_APISERVER": standIn, "STORE_PORT": "\(storePort)"])
    #expect(response.code == 0, "\(response.errors)")
    return response.output.split(separator: "\n").map(String.init)
  }

  @Test("the API server gets files that exist, and every flag that its document explains")
  func flags() async throws {
    let folder = try await Self.made()
    let flags = try await apiServerFlags(folder, storePort: 2379)
    #expect(flags.contains("--etcd-servers=https://127.0.0.1:2379"))
    for flag in flags {
      let value = flag.drop { $0 != "=" }.dropFirst()
      if value.hasPrefix("/") {
        #expect(FileManager.default.fileExists(atPath: String(value)), "\(flag)")
      }
    }
    let document = try Documents.text("examples/kube-apiserver/README.md")
    let explained = document.matches(of: /(?m)^\| `(--[a-z-]+)`/).map { String($0.1) }
    #expect(Set(explained) == Set(flags.map { String($0.prefix { $0 != "=" }) }))
  }
}
