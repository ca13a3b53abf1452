internal import ArgumentParser
internal import Glibc
internal import NIOCore

/// Benchmarks two servers side by side, and writes the report.
struct RunCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "run",
    abstract: "Compares the speed of Keelson and etcd, and writes the results as Markdown.",
    discussion: """
      The command starts both servers with empty folders, sends requests to them in turn, and \
      checks every response. Then it deletes their data. A full run takes about an hour, and \
      with --quick less than two.

      Groups of rows: \(Bench.workloads.map(\.id).joined(separator: ", ")). The last three take up to a quarter of an \
      hour each, and are measured only if you name them: --only backup, --only stress --alone, --only growth --alone. With --output \
      FILE --keep, their tables are added to a document that is already there.

      The command fails if the server does not survive the group stress, or leaves a small request unanswered there.
      """)

  @Option(help: "The keelson program.")
  var keelson: String

  @Option(help: "The etcd program.")
  var etcd: String

  @Option(help: "The keelsonctl program, for the group import.")
  var keelsonctl: String?

  @Option(
    name: .customLong("kube-apiserver"),
    help:
      "The kube-apiserver program, for the groups kubernetes and cluster. Without it, the first compares with older figures."
  )
  var apiServer: String?

  @Option(help: "Only groups or rows whose names begin with this text. May be repeated.")
  var only: [String] = []

  @Flag(
    help: "A test of two minutes, with short windows and few keys. Its figures are not exact.")
  var quick = false

  @Flag(
    help:
      "Measure only Keelson, in a third of the time. Only with --only growth, neighbours or stress."
  )
  var alone = false

  @Option(
    help: "The document to write; the standard output otherwise. Plots go to the folder beside it.")
  var output: String?

  @Flag(help: "Replace only the measured parts of the document --output, and keep its other parts.")
  var keep = false

  @Option(help: "An existing folder for the servers' data, on the disk to measure.")
  var directory = "/tmp"

  @Option(help: "The first of the ports to use.")
  var port = 27_200

  @Option(help: "Minutes after which no further row is begun.")
  var minutes = 75.0

  @Option(help: "The command that repeats this run, for the document.")
  var command = "make bench"

  func validate() throws {
    guard (1_024...64_000).contains(port) else { throw ValidationError("--port: 1024 to 64000") }
    guard minutes > 0, minutes <= 1_440 else { throw ValidationError("--minutes: above 0") }
    let withoutPeer = ["growth", "neighbours", "stress"]
    let isAlonePossible =
      !only.isEmpty && only.allSatisfy { name in withoutPeer.contains { name.hasPrefix($0) } }
    guard !alone || isAlonePossible else {
      throw ValidationError("--alone: with --only growth, neighbours or stress")
    }
    guard !keep || output != nil && !only.isEmpty else {
      throw ValidationError("--keep: with --output and --only")
    }
    for name in only where !Bench.workloads.contains(where: { name.hasPrefix($0.id) }) {
      throw ValidationError("--only: there is no \(name)")
    }
  }

  func run() async throws {
    ChildProcesses.killOnSignal()
    let folder = "\(directory)/keelson-bench-\(getpid())"
    try SystemFile.makeFolder(folder)
    defer { SystemFile.removeFolder(folder) }
    try Leftovers.remove(folder, groups: MemoryLimit.folders)
    var programs = [ServerProgram(name: "keelson", path: keelson)]
    if !alone { programs.append(ServerProgram(name: "etcd", path: etcd)) }
    let bench = Bench(
      programs: programs, control: keelsonctl, apiServer: apiServer, folder: folder, only: only,
      isQuick: quick, port: port, deadline: ProcessClock.now + minutes * 60)
    let machine = try await Machine.look(keelson: keelson, etcd: etcd, folder: folder)
    for workload in Bench.workloads
    where only.isEmpty
      ? workload.runsByDefault : only.contains(where: { $0.hasPrefix(workload.id) })
    {
      bench.report.workload = workload.id
      do {
        guard bench.hasTime else { throw BenchError("out of time") }
        bench.log("– \(workload.id)")
        try await workload.run(bench)
      } catch {
        bench.log("\(workload.id): \(error)")
        bench.report.addMissing(because: "\(error)")
      }
    }
    bench.log(bench.report.bars)
    try write(bench, machine)
    try await bench.group.shutdownGracefully()
    if let failure = bench.failure { throw BenchError(failure) }
  }

  private func write(_ bench: Bench, _ machine: Machine) throws {
    let method =
      "This page was written by `\(command)`, which you can run again. All figures are from one run, unless a part says otherwise."
      + (quick ? " It was a quick run, so the figures are not exact." : "")
      + "\n\n\(machine.description)\n\n"
      + Self.method
    guard let output else {
      print(bench.report.markdown(method: method, plots: "."), terminator: "")
      return
    }
    let name = output.split(separator: "/").last.map { String($0) } ?? output
    let stem = name.hasSuffix(".md") ? String(name.dropLast(3)) : name + "-plots"
    let folder = String(output.dropLast(name.count)) + stem
    try SystemFile.makeFolder(folder)
    let old = keep ? SystemFile.read(output) : ""
    for plot in ([bench.report.summary(keeping: old)] + bench.report.sections).flatMap(\.plots) {
      guard SystemFile.write(plot.svg, to: "\(folder)/\(plot.name).svg") else {
        throw BenchError("cannot write to \(folder)")
      }
    }
    let text =
      old.isEmpty
      ? bench.report.markdown(method: method, plots: stem)
      : bench.report.markdown(
        replacingPartsOf: old, origin: machine.origin(command: ownCommand), plots: stem)
    guard SystemFile.write(text, to: output) else { throw BenchError("cannot write \(output)") }
    bench.log("wrote \(output)")
  }

  /// The command that repeats this run's rows.
  private var ownCommand: String {
    (["keelson-bench run"] + only.map { "--only \($0)" } + (alone ? ["--alone"] : []))
      .joined(separator: " ")
  }

  private static let method = """
    In most parts, Keelson and etcd each run as a single member. In the parts about clusters, each has three. Both \
    servers have the same flags, use the same disk, and sync every write. They run at the same \
    time, but take turns: the load goes to one of them for a while (a *window*), and then to the \
    other. Each window begins with requests that are not counted. The figures are medians over the \
    windows. A few parts differ from this, and say so.

    "10 × 32" means 10 connections with 32 requests at a time on each. In a *closed* loop, each \
    client sends its next request when it has the previous response. In an *open* loop, requests \
    are sent at a fixed rate, and their latency is measured from the time when they should have \
    been sent.

    The CPU time is that of all threads of the server's process (`clock_getcpuclockid`), divided \
    by the number of requests. The load generator is one thread on the same machine, so the \
    throughput depends on both programs. To compare the servers, use their CPU time. The load \
    generator's own CPU time for a request is in the last columns.

    All responses are checked: the revision after the writes, the bytes of each read, the result \
    of each transaction, and the events of each watch. A row with a wrong response is shown as an \
    error.
    """
}
