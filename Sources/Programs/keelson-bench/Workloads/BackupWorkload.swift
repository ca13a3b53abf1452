internal import Glibc
internal import KeelsonHTTPTransport
internal import KeelsonPrimitives

/// Measures what continuous backups to MinIO cost, and compares a restore with etcdutl's.
struct BackupWorkload: Workload {
  let id = "backup"
  /// Off by default, because it writes several gigabytes.
  let runsByDefault = false

  private static let rate = 2_000
  private static let shape = LoadShape(connections: 10, depth: 200)

  func run(_ bench: Bench) async throws {
    try await bench.withFolder { try await run(bench, in: $0) }
  }

  private func run(_ bench: Bench, in folder: String) async throws {
    guard let etcd = bench.etcd?.path, let control = bench.control else {
      throw BenchError("it needs etcd and keelsonctl")
    }
    let peers = String(etcd.dropLast("etcd".count))
    let minioPath = peers + "../minio/bin/minio"
    let etcdutlPath = peers + "etcdutl"
    for path in [minioPath, etcdutlPath] where unsafe access(path, X_OK) != 0 {
      throw BenchError("\(path) is missing; without --etcd, it uses the programs of the tests")
    }

    // Object storage is on other machines. Here it at least stays off the member's disk, and yields the processors.
    let bucket = "/dev/shm/keelson-bench-\(getpid())"
    defer { SystemFile.removeFolder(bucket) }
    let minio = try startMinIO(minioPath, in: bucket, port: bench.clusterPort)
    defer {
      kill(minio, SIGKILL)
      ChildProcesses.remove(minio)
    }
    let (target, keyFile) = (
      "s3://bench?endpoint=http://127.0.0.1:\(bench.clusterPort)", folder + "/keys"
    )
    addKey(to: keyFile)
    let archiving = ServerProgram(
      name: "archiving", path: bench.programs[0].path,
      // MinIO may still be starting, and an empty member would first look for backups in it.
      flags: [
        "--backup-target", target, "--backup-key-file", keyFile, "--backup-drill=false",
        "--new-store",
      ])
    var table = Table(
      title: "Continuous backups",
      text: """
        One member archives to MinIO, with encryption. MinIO has the lowest priority, and its data in memory. It gets \(Self.rate) puts of 1 KiB each second, \
        whose values compress to about a half. CPU and p99 are medians over three windows. Memory is the growth of the \
        peak. etcdutl restores a snapshot without the later changes.
        """, columns: ["", "with", "without", "ratio"])
    func add(_ title: String, _ with: Double, _ without: Double) {
      table.rows.append([title, with.brief, without.brief, (with / without).rounded(to: 2)])
    }
    let (keys, later) = (
      KeySpace("backup", count: bench.isQuick ? 20_000 : 1_000_000, valueBytes: 0),
      bench.isQuick ? 2_000 : 100_000
    )

    let plain = ServerProgram(
      name: "plain", path: bench.programs[0].path, flags: ["--backup-target=none"])
    try await bench.withServers([archiving, plain]) { servers in
      let server = servers[0]
      try await waitForBackup(1, of: server)
      let loads = try await bench.alternate(
        servers, Self.shape, .open(perSecond: Self.rate), seconds: bench.isQuick ? 1 : 16
      ) { _ in
        VariedPutTraffic(keys)
      }
      add(
        "archiving changes: server CPU µs per put", loads[0].serverMicroseconds,
        loads[1].serverMicroseconds)
      try await servers[1].stop()

      try await put(keys.count, of: keys, to: server, bench)
      var (p99, growth): ([Bool: [Double]], [Bool: [Double]]) = ([:], [:])
      for backsUp in [false, true, false, true, false, true] {
        let (window, mebibytes) = try await window(
          bench, server, keys, keyFile: backsUp ? keyFile : nil)
        p99[backsUp, default: []].append(window.quantile(0.99))
        growth[backsUp, default: []].append(mebibytes)
      }
      add(
        "during a full backup of \(keys.count) keys: p99 µs", p99[true]?.median ?? 0,
        p99[false]?.median ?? 0)
      table.rows.append(
        ["during the full backup: MiB of memory"]
          + [true, false].map { (growth[$0]?.max() ?? 0).rounded(to: 0) }
          + ["–"])

      _ = try await server.call(Methods.compact, Requests.compact(try await server.revision()))
      let count = backups(of: server)
      addKey(to: keyFile)
      try await waitForBackup(count + 1, of: server)
      try await ChildProcesses.run(
        control, ["--endpoints", server.address, "snapshot", "save", folder + "/snapshot.db"],
        in: folder)
      try await put(later, of: keys, to: server, bench)
      try await server.stop()
    }
    let ours = try await seconds(
      control,
      [
        "backup", "restore", "--backup-target", target, "--backup-key-file", keyFile, "--data-dir",
        folder + "/ours",
      ], in: folder)
    let theirs = try await seconds(
      etcdutlPath,
      ["snapshot", "restore", folder + "/snapshot.db", "--data-dir", folder + "/theirs"], in: folder
    )
    add("seconds to restore them and \(later) later changes, and etcdutl's", ours, theirs)
    bench.report.add(table)
  }

  private func startMinIO(_ path: String, in folder: String, port: Int) throws -> pid_t {
    let variables = [
      "MINIO_ROOT_USER": "benchmark", "MINIO_ROOT_PASSWORD": "benchmark", "MINIO_UPDATE": "off",
      "MINIO_BROWSER": "off",
      "AWS_ACCESS_KEY_ID": "benchmark", "AWS_SECRET_ACCESS_KEY": "benchmark",
      "AWS_EC2_METADATA_DISABLED": "true",
    ]
    for (name, value) in variables { unsafe setenv(name, value, 1) }
    for part in ["", "/minio", "/minio/bench"] { try SystemFile.makeFolder(folder + part) }
    return try ChildProcesses.start(
      "/usr/bin/nice",
      [
        "-n", "19", path, "server", "--quiet", "--address", "127.0.0.1:\(port)", "--certs-dir",
        folder + "/certs",
        folder + "/minio",
      ],
      log: folder + "/minio.log")
  }

  /// Puts a new key in front, which makes the server take a full backup.
  private func addKey(to path: String) {
    let text =
      Base64.encoded((0..<32).map { _ in .random(in: .min ... .max) }) + "\n"
      + SystemFile.read(path)
    unsafe close(creat(path + ".new", 0o600))
    SystemFile.write(text, to: path + ".new")
    unsafe rename(path + ".new", path)
  }

  private func backups(of server: RunningServer) -> Int {
    server.log.ranges(of: "a full backup is complete").count
  }

  private func waitForBackup(_ number: Int, of server: RunningServer) async throws {
    let deadline = ProcessClock.now + 600
    while backups(of: server) < number {
      guard ProcessClock.now < deadline else {
        throw BenchError("the full backup does not end: \(server.log.suffix(500))")
      }
      try await Task.sleep(for: .milliseconds(100))
    }
  }

  private func put(_ count: Int, of keys: KeySpace, to server: RunningServer, _ bench: Bench)
    async throws
  {
    try await bench.send(count, of: VariedPutTraffic(keys), to: server)
    try await server.waitUntilIdle(seconds: 60)
  }

  /// Measures puts, during a full backup if there is a key file. Returns the growth of the peak memory too.
  private func window(_ bench: Bench, _ server: RunningServer, _ keys: KeySpace, keyFile: String?)
    async throws -> (Window, Double)
  {
    let connections = try await server.connect(Self.shape.connections)
    let run = LoadRun(
      connections: connections, loop: bench.loop, clients: Self.rate,
      pace: .open(perSecond: Self.rate), traffic: VariedPutTraffic(keys))
    let (count, before) = (backups(of: server), server.memory.resident)
    server.resetPeakMemory()
    try await run.start()
    keyFile.map(addKey)
    try await Task.sleep(for: .seconds(1))
    let window = try await bench.window(run, server, seconds: bench.isQuick ? 0.3 : 8)
    try await run.stop()
    if keyFile != nil {
      if !bench.isQuick, backups(of: server) > count {
        throw BenchError("the full backup was shorter than the window")
      }
      try await waitForBackup(count + 1, of: server)
    }
    for connection in connections { await connection.close() }
    let growth = Double(server.memory.peak - before) / 1_048_576
    try await server.waitUntilIdle(seconds: 10)
    return (window, growth)
  }

  private func seconds(_ program: String, _ arguments: [String], in folder: String) async throws
    -> Double
  {
    let begin = ProcessClock.now
    try await ChildProcesses.run(program, arguments, in: folder)
    return ProcessClock.now - begin
  }
}

/// Puts the keys in order, each with 1 KiB of its own that is half random. Equal values would compress to nothing.
private final class VariedPutTraffic: Traffic {
  private let keys: KeySpace
  private var random = SplitMix64(seed: .random(in: .min ... .max))
  private var next = 0
  private(set) var writes = 0

  init(_ keys: KeySpace) { self.keys = keys }

  func request(_ client: Int) -> (method: String, message: Bytes) {
    var value = ByteWriter(capacity: 1_024)
    for _ in 0..<64 { value.appendLittleEndian(random.next()) }
    value.append(Bytes(repeating: UInt8(ascii: "x"), count: 512))
    defer { next += 1 }
    return (Methods.put, Requests.put(keys.key(next % keys.count), value.bytes))
  }

  func isCorrect(_ response: Bytes, _ client: Int) -> Bool {
    guard Responses.revision(response) != nil else { return false }
    writes += 1
    return true
  }
}
