import Foundation
import KeelsonProcessHarness

/// A private mount namespace. Its mounts are invisible to other processes, and disappear with it.
struct MountNamespace {
  /// Whether this process may create a mount namespace.
  static let isAllowed = getuid() == 0 && access("/usr/bin/nsenter", X_OK) == 0

  private let holder: ChildProcess
  private let folder: TemporaryDirectory

  /// Creates the namespace, and runs a mount command in it.
  init(_ command: String, in directory: String) async throws {
    folder = try TemporaryDirectory()
    holder = try ChildProcess(
      "/usr/bin/unshare",
      [
        "--mount", "--propagation", "private", "/bin/sh", "-c",
        "\(command) && echo mounted && exec sleep 600",
      ],
      in: folder.path)
    let isMounted = try await holder.wait(seconds: 20) { $0.output.contains("mounted") }
    guard isMounted else {
      throw HarnessError("cannot mount by `\(command)`: \(holder.errors)")
    }
  }

  /// The command prefix that runs a program in the namespace.
  var entering: [String] { ["/usr/bin/nsenter", "--target", String(holder.pid), "--mount"] }

  /// Runs a shell command in the namespace.
  func run(_ command: String) async throws -> Finished {
    let response = try await KeelsonProcessHarness.run(
      entering[0], Array(entering.dropFirst()) + ["/bin/sh", "-c", command])
    guard response.code == 0 else { throw HarnessError("`\(command)`: \(response.errors)") }
    return response
  }

  /// Releases the namespace. Its mounts disappear once no process is left in it.
  func end() { holder.kill() }
}
