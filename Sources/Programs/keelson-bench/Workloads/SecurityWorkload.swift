/// Puts and gets with TLS and with authentication.
struct SecurityWorkload: Workload {
  let id = "security"

  func run(_ bench: Bench) async throws {
    var section = Report.Section(
      title: "TLS and users",
      text: """
        These are the puts and gets of the parts above, in three variants: with TLS (ECDSA \
        certificates, connections that stay open); with TLS, when the user root has a client \
        certificate; and without TLS, when root sends a signed token (HS256) with each call.
        """)
    for kind in ServerSecurity.Kind.allCases where bench.wants("security-\(kind.rawValue)") {
      let folder = "\(bench.folder)/security-\(kind.rawValue)"
      try SystemFile.makeFolder(folder)
      let security = try ServerSecurity(kind, folder: folder)
      let programs = bench.programs.map { program in
        ServerProgram(name: program.name, path: program.path, security: security)
      }
      let keys = KeySpace("security", count: bench.defaultKeys, valueBytes: 1_024)
      try await bench.withServers(programs) { servers in
        for server in servers {
          try await security.prepare(server)
          try await bench.fill(server, keys)
        }
        await bench.measure([row("get", kind, keys)], servers, into: &section) { row, server in
          try await GetWorkload.traffic(
            server, keys, isSerializable: false, clients: row.shape.connections * row.shape.depth)
        }
        await bench.measure([row("put", kind, keys)], servers, into: &section) { _, _ in
          PutTraffic(keys)
        }
      }
    }
    bench.report.add(section)
  }

  private func row(_ call: String, _ kind: ServerSecurity.Kind, _ keys: KeySpace) -> LoadRow {
    LoadRow(
      "security-\(kind.rawValue)-\(call)", "\(call), \(kind.rawValue)", 10, 10, keys: keys.count,
      valueBytes: 1_024, cpuBar: "cpu-\(kind.rawValue)-\(call)")
  }
}
