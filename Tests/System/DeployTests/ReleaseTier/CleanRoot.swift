import Foundation
import KeelsonProcessHarness

/// An isolated root directory. Programs in it share only the kernel and the loopback ports with this machine.
struct CleanRoot {
  private let folder: TemporaryDirectory
  /// The root's path on the host.
  let path: String

  /// Creates an empty root.
  init() throws {
    folder = try TemporaryDirectory()
    path = folder.path + "/root"
    try FileManager.default.createDirectory(atPath: path, withIntermediateDirectories: false)
  }

  /// Starts a program in the root as a user.
  func start(
    _ words: [String], user: String, environment: [String: String] = [:]
  ) throws -> ChildProcess {
    try ChildProcess(
      "/usr/bin/unshare", entering(as: user) + words, environment: environment, in: folder.path)
  }

  /// Runs a program to completion in the root, as the user root.
  func run(_ words: [String], input: String = "") async throws -> Finished {
    try await KeelsonProcessHarness.run(
      "/usr/bin/unshare", entering(as: "0:0") + words, input: input, seconds: 60)
  }

  /// Returns the `unshare` arguments that precede a program. /proc is mounted while the program runs.
  private func entering(as user: String) -> [String] {
    let script = #"""
      user=$1; shift
      mount -t proc proc "$0/proc" && exec /usr/sbin/chroot --userspec="$user" "$0" "$@"
      """#
    return ["--mount", "--propagation", "private", "/bin/sh", "-c", script, path, user]
  }
}
