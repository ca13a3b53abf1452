import Foundation
import KeelsonProcessHarness

/// Delays the syncs of members, with a preloaded library. That needs no root, and works with the programs of any release.
struct SlowDisks: Sendable {
  /// The delay of a disk that hangs.
  static let forever = Duration.seconds(86_400)

  /// A sync reads its delay again while it waits, so that it ends as soon as the disk is restored.
  private static let source = #"""
    #define _GNU_SOURCE
    #include <dlfcn.h>
    #include <stdio.h>
    #include <stdlib.h>
    #include <string.h>
    #include <unistd.h>

    static long delay_milliseconds(int synced) {
      long delay = 0;
      char part[64], link[64], path[4096] = "";
      FILE *file = fopen(getenv("SYNC_DELAY_FILE"), "re");
      if (!file) return 0;
      if (fscanf(file, "%ld %63s", &delay, part) != 2) abort();
      fclose(file);
      snprintf(link, sizeof link, "/proc/self/fd/%d", synced);
      return readlink(link, path, sizeof path - 1) > 0 && strstr(path, part) ? delay : 0;
    }

    #define WRAP(name) \
      int name(int file) { \
        for (long waited = 0; waited < delay_milliseconds(file); waited += 10) usleep(10000); \
        return ((int (*)(int))dlsym(RTLD_NEXT, #name))(file); \
      }

    WRAP(fsync)
    WRAP(fdatasync)
    """#

  private let folder: TemporaryDirectory
  private var library: String { folder.path + "/slow.so" }

  /// Compiles the library.
  init() async throws {
    folder = try TemporaryDirectory()
    let compiler = try await run(
      "/usr/bin/env", ["clang", "-shared", "-fPIC", "-x", "c", "-", "-o", library],
      input: Self.source + "\n", seconds: 120)
    guard compiler.code == 0 else { throw HarnessError("clang failed: \(compiler.errors)") }
  }

  /// The variables with which each process of a member must be started.
  func environment(of node: Node) -> [String: String] {
    ["LD_PRELOAD": library, "SYNC_DELAY_FILE": file(of: node).path]
  }

  /// Delays every sync that a member starts from now on, also after a restart.
  /// - Parameter part: only files whose path contains this are delayed.
  func delay(_ node: Node, by delay: Duration, in part: String = "/") throws {
    try Data("\(Int(delay / .milliseconds(1))) \(part)".utf8).write(
      to: file(of: node), options: .atomic)
  }

  func freeze(_ node: Node) throws { try delay(node, by: Self.forever) }

  func restore(_ node: Node) throws { try delay(node, by: .zero) }

  private func file(of node: Node) -> URL { URL(filePath: "\(folder.path)/\(node.name).delay") }
}
