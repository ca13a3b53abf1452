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
      checks every response. Then it deletes their data. A full run takes less than an hour.

      Groups of rows: \(Bench.workloads.map(\.id).joined(separator: ", ")). The last one is measured only if you \
      name it. With --output FILE --keep, the tables are added to a document that is already there.

      If a group or a row cannot be measured, the command writes the other ones, and then fails.
      """)

  @Option(help: "The keelson program.")
  var keelson: String

  @Option(help: "The path of the etcd to compare with. kube-apiserver uses it too.")
  var etcd: String

  @Option(help: "The keelsonctl program, for the group backup.")
  var keelsonctl: String?

  @Option(
    name: .customLong("kube-apiserver"),
    help:
      "The kube-apiserver program, for the groups kubernetes and cluster. Without it, they measure only Keelson."
  )
  var apiServer: String?

  @Option(
    help:
      "Only groups or rows whose names begin with this text, or the rows of the summary with `summary`. May be repeated."
  )
  var only: [String] = []

  @Flag(
    help: "A short test, with short windows and few keys. Its figures are not exact.")
  var quick = false

  @Flag(help: "Measure only Keelson.")
  var alone = false

  @Option(
    help:
      "The page to write, with its data and plot in a folder beside it. By default, it is printed."
  )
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

  private var selection: [String] { only.flatMap { $0 == "summary" ? Summary.selection : [$0] } }

  func validate() throws {
    guard (1_024...64_000).contains(port) else { throw ValidationError("--port: 1024 to 64000") }
    guard minutes > 0, minutes <= 1_440 else { throw ValidationError("--minutes: above 0") }
    guard !keep || output != nil && !only.isEmpty else {
      throw ValidationError("--keep: with --output and --only")
    }
    for name in selection {
      guard Bench.workloads.contains(where: { name.hasPrefix($0.id) }) else {
        throw ValidationError("--only: there is no \(name)")
      }
    }
  }

  func run() async throws {
    let earlier = try earlierResults()
    ChildProcesses.killOnSignal()
    let folder = "\(directory)/keelson-bench-\(getpid())"
    try SystemFile.makeFolder(folder)
    defer { SystemFile.removeFolder(folder) }
    try Leftovers.remove(folder)
    var programs = [ServerProgram(name: "keelson", path: keelson)]
    if !alone { programs.append(ServerProgram(name: "etcd", path: etcd)) }
    let bench = Bench(
      programs: programs, control: keelsonctl, apiServer: apiServer, folder: folder,
      only: selection,
      isQuick: quick, port: port, deadline: ProcessClock.now + minutes * 60)
    var paths = programs.map(\.path)
    if let apiServer, !alone { paths.append(apiServer) }
    let machine = try await Machine.look(programs: paths, folder: folder)
    for workload in Bench.workloads
    where only.isEmpty
      ? workload.runsByDefault : selection.contains(where: { $0.hasPrefix(workload.id) })
    {
      do {
        guard bench.hasTime else { throw BenchError("out of time") }
        bench.log("– \(workload.id)")
        try await workload.run(bench)
      } catch {
        bench.log("\(workload.id): \(error)")
        bench.report.failures[workload.id] = "\(error)"
      }
    }
    try write(bench, machine, keeping: earlier)
    try await bench.group.shutdownGracefully()

    guard bench.report.failures.isEmpty else {
      let parts = bench.report.failures.keys.sorted().joined(separator: ", ")
      throw BenchError("these parts could not be measured: \(parts)")
    }
  }

  /// Returns the folder for the data file and the plot of a page.
  private static func folder(of page: String) -> String {
    page.hasSuffix(".md") ? String(page.dropLast(3)) : page + "-plots"
  }

  /// Reads the results to keep. It is called first, so that a damaged file does not waste a run.
  private func earlierResults() throws -> Results {
    guard keep, let output else { return Results() }
    let file = "\(Self.folder(of: output))/\(Results.fileName)"
    let results = try Results(tsv: SystemFile.read(file))
    guard !results.tables.isEmpty || SystemFile.read(output).isEmpty else {
      throw BenchError("--keep: cannot keep the tables of \(output) without \(file)")
    }
    return results
  }

  private func write(_ bench: Bench, _ machine: Machine, keeping earlier: Results) throws {
    let run =
      machine.describeRun(command: only.isEmpty ? command : ownCommand)
      + (quick ? " It was a quick run, so the figures are not exact." : "")
    var results = earlier
    results.add(bench.report, run: run)
    var page = Page(results: results, failures: bench.report.failures)
    guard let output else { return print(page.markdown, terminator: "") }

    let folder = Self.folder(of: output)
    try SystemFile.makeFolder(folder)
    page.plot = "\(folder.split(separator: "/").last ?? "")/summary.svg"
    let summary = results.tables.first { $0.title == Summary.title }?.rows ?? []
    let files = [
      (output, page.markdown), ("\(folder)/\(Results.fileName)", results.tsv),
      ("\(folder)/summary.svg", Summary.plot(summary)),
    ]
    for (path, text) in files {
      guard SystemFile.write(text, to: path) else { throw BenchError("cannot write \(path)") }
    }
    bench.log("wrote \(output) and \(folder)")
  }

  /// The command that repeats this run's rows.
  private var ownCommand: String {
    (["keelson-bench run"] + only.map { "--only \($0)" } + (alone ? ["--alone"] : []))
      .joined(separator: " ")
  }
}
