import KeelsonProcessHarness
import KeelsonTestSupport

/// Runs programs for synchronous tests.
public enum Tool {
  /// The exit status and output of a program.
  public struct Outcome: Equatable, Sendable {
    /// The exit status: 128 plus the signal number after a signal, and 124 after a timeout.
    public var status: Int32
    /// Standard output.
    public var output: String
    /// Standard error.
    public var errors: String

    public init(status: Int32, output: String, errors: String) {
      self.status = status
      self.output = output
      self.errors = errors
    }
  }

  /// Runs a program to completion, for at most `seconds`.
  public static func run(
    _ arguments: [String], environment: [String: String] = [:], input: [UInt8] = [],
    seconds: Double = 30
  ) -> Outcome {
    do {
      return try Running(arguments, environment: environment, input: input).finish(
        seconds: seconds)
    } catch {
      return Outcome(status: -1, output: "", errors: "\(error)")
    }
  }

  /// A running program.
  public final class Running {
    private let folder: TemporaryDirectory
    private let process: ChildProcess

    /// Starts a program.
    public init(
      _ arguments: [String], environment: [String: String] = [:], input: [UInt8] = []
    ) throws {
      folder = try TemporaryDirectory()
      process = try ChildProcess(
        arguments[0], Array(arguments.dropFirst()), inputBytes: input, environment: environment,
        in: folder.path)
    }

    /// The standard output so far.
    public var output: String { process.output }

    /// Waits for the program to exit, and kills it after `seconds`.
    public func finish(seconds: Double) -> Outcome {
      try? blockUntil("process \(process.pid)", seconds: seconds) { process.hasEnded }
      let status = process.exitCode ?? 124
      process.kill()
      return Outcome(status: status, output: output, errors: process.errors)
    }
  }
}
