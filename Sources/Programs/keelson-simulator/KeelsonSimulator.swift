import Glibc
import KeelsonPrimitives
import Synchronization

/// Whether SIGINT has requested a stop after the current seed.
private let isInterrupted = Atomic(false)

/// Runs deterministic cluster simulations, one per seed.
@main
enum KeelsonSimulator {
  static let usage = """
    usage: keelson-simulator [--seed N] [--seeds K] [--seconds S] [--plant NAME]

    Simulates a cluster under load, with faults. Then the faults stop, and the cluster must work again. The
    same seed always does the same.

      --seed N       The first seed. Default: 1.
      --seeds K      How many clusters to simulate, one for each seed from N on. Default: 1.
      --seconds S    Simulated seconds with load and faults. Default: 60.
      --plant NAME   Switches on a bug that must be found. Only in test builds. NAME is one of
                     \(SimulatorPlants.names.joined(separator: ", "))

    If you press Ctrl-C, the simulator finishes the present cluster, and prints its report.

    Exit code: 0 if no problem was found, 1 if a check has failed, 2 if a flag is wrong, 3 if 20 seeds or more
    ran, and none of them used one of the rare code paths.
    """

  static func main() {
    let options: Options
    do throws(UsageError) {
      options = try Options(Array(CommandLine.arguments.dropFirst()))
    } catch {
      if error.text.isEmpty {
        print(usage)
        exit(0)
      }
      complain("keelson-simulator: \(error.text)\n\(usage)")
      exit(2)
    }
    // The first SIGINT stops after the current seed and reports. The second exits immediately.
    _ = signal(SIGINT) { _ in
      if isInterrupted.exchange(true, ordering: .relaxed) { _exit(130) }
    }
    exit(run(options))
  }

  /// Runs all seeds; returns the exit status.
  static func run(_ options: Options) -> Int32 {
    var total = Report()
    for seed in options.seed..<options.seed + options.seeds {
      if isInterrupted.load(ordering: .relaxed) { break }
      // Print the replay command first, because a failed invariant terminates the process.
      let replay = options.replay(seed)
      if options.seeds > 1 || options.plant != nil { note("running: \(replay)") }
      let cluster = SimulatedCluster(
        seed: seed, plantedBug: options.plantedBug, joinBug: options.joinBug,
        successionBug: options.successionBug)
      total.add(cluster.run(seconds: options.seconds))
      if let violation = cluster.violation {
        complain("seed \(seed): \(violation)\nreplay with: \(replay)")
        return 1
      }
    }
    print(total.summary)
    for mark in Mark.allCases { print("  \(total.marks[mark] ?? 0) times: \(mark.rawValue)") }
    guard total.seeds >= 20, !total.missingMarks.isEmpty else { return 0 }
    complain("never: \(total.missingMarks.map(\.rawValue).joined(separator: "; "))")
    return 3
  }

  /// Prints a progress line, which the next one overwrites on a terminal.
  private static func note(_ line: String) {
    write(isatty(STDERR_FILENO) == 0 ? line + "\n" : "\r\u{1B}[K" + line)
  }

  private static func complain(_ line: String) { write(line + "\n") }

  private static func write(_ text: String) {
    let bytes = Array(text.utf8)
    _ = unsafe bytes.withUnsafeBytes { unsafe Glibc.write(STDERR_FILENO, $0.baseAddress, $0.count) }
  }
}
