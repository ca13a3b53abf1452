internal import KeelsonHTTPServer
internal import KeelsonHTTPTransport
internal import KeelsonPrimitives

/// Measures what encryption at rest adds to a get of a Secret, and to a get of a kind that is not encrypted.
struct EncryptionWorkload: Workload {
  let id = "encryption"

  private static let providers = ["aescbc", "aesgcm", "secretbox", "kms"]

  func run(_ bench: Bench) async throws {
    try await bench.withFolder { try await run(bench, in: $0) }
  }

  private func run(_ bench: Bench, in folder: String) async throws {
    _ = try ServerSecurity(folder: folder)
    let plugin = try await startKMSPlugin(at: folder + "/kms.sock")
    let servers = try (["none"] + Self.providers).enumerated().map { index, provider in
      var program = bench.programs[0]
      if index > 0 {
        SystemFile.write(Self.configuration(provider, in: folder), to: "\(folder)/\(provider).yaml")
        program.flags += ["--encryption-provider-config", "\(folder)/\(provider).yaml"]
      }
      return try KubernetesServer(
        member: program, folder: folder, port: bench.clusterPort + 60 + 3 * index,
        group: bench.group)
    }
    var failure: (any Error)?
    do {
      try await bench.killing(servers.flatMap(\.processes)) { try await measure(bench, servers) }
    } catch { failure = error }
    await plugin.shutdown(graceSeconds: 0)
    if let failure { throw failure }
  }

  private func measure(_ bench: Bench, _ servers: [KubernetesServer]) async throws {
    let secret = KubernetesObjects.creation(
      "v1", "Secret", "s", in: KubernetesObjects.namespace + "/secrets",
      #","stringData":{"a":"\#(String(repeating: "x", count: 1_024))"}"#)
    var targets: [KubernetesWorkload.Target] = []
    for server in servers {
      let target = try await KubernetesWorkload.Target(starting: server, on: bench.loop)
      let connection = try await target.connector.connect(on: bench.loop)
      for request in [secret, KubernetesObjects.configMap(0)] {
        _ = try await connection.call(request)
      }
      connection.close()
      targets.append(target)
    }
    let rounds = bench.isQuick ? 1 : 5
    var table = Table(
      title: "Encryption at rest",
      text: """
        Server CPU µs for a get of 1 KiB as JSON, over 16 TLS connections: medians of \(rounds) alternating rounds. Only Secrets are \
        encrypted. In brackets is the ratio to a member without a configuration.
        """, columns: ["", "none"] + Self.providers)
    for (title, path) in [("Secret", "/secrets/s"), ("ConfigMap", "/configmaps/c0")] {
      let request = KubernetesRequest("GET", KubernetesObjects.namespace + path)
      var costs = [[Double]](repeating: [], count: targets.count)
      for _ in 0..<rounds {
        for (index, target) in targets.enumerated() {
          costs[index].append(
            try await KubernetesWorkload().cost(bench, target, connections: 16, leastBytes: 1_024) {
              _ in request
            }.microseconds)
        }
      }
      let plain = costs[0].median
      table.rows.append(
        [title, plain.brief]
          + costs.dropFirst().map { "\($0.median.brief) (\(($0.median / plain).rounded(to: 2)))" })
    }
    bench.report.add(table)
  }

  private static func configuration(_ provider: String, in folder: String) -> String {
    let secret = Base64.encoded((0..<32).map { _ in .random(in: .min ... .max) })
    let settings =
      provider == "kms"
      ? "{apiVersion: v2, name: k, endpoint: 'unix://\(folder)/kms.sock'}"
      : "{keys: [{name: k, secret: '\(secret)'}]}"
    return """
      apiVersion: apiserver.config.k8s.io/v1
      kind: EncryptionConfiguration
      resources: [{resources: [secrets], providers: [{\(provider): \(settings)}, {identity: {}}]}]
      """
  }

  /// Starts a plugin that encrypts nothing. A member calls it only to start, and once a minute.
  private func startKMSPlugin(at path: String) async throws -> HTTPServer {
    var router = CallRouter()
    router.registerUnary("/v2.KeyManagementService/Status") { call, _ in
      call.finish(Self.message("v2", "ok", "key"))
    }
    router.registerUnary("/v2.KeyManagementService/Encrypt") { call, _ in
      call.finish(Self.message(String(repeating: "s", count: 60), "key"))
    }
    var configuration = ServerConfiguration()
    configuration.calls = router
    let server = HTTPServer(eventLoops: 1)
    _ = try await server.bind(to: .unix(path: path), configuration: configuration)
    return server
  }

  private static func message(_ fields: String...) -> Bytes {
    var writer = ByteWriter()
    for (index, field) in fields.enumerated() {
      writer.appendBytesField(UInt64(index + 1), Bytes(field.utf8))
    }
    return writer.bytes
  }
}
