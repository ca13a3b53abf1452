import Foundation
import KeelsonProcessHarness

/// Kills a server before its Nth write or sync, counted over all threads, with a preloaded library.
struct KillBeforeWrite {
  /// Renames, removals and size changes count as writes. Output, sockets and the zeroes that fill the next segment do
  /// not count.
  private static let source = #"""
    #define _GNU_SOURCE
    #include <dlfcn.h>
    #include <signal.h>
    #include <stdio.h>
    #include <stdlib.h>
    #include <string.h>
    #include <unistd.h>

    static void count(const char *path) {
      static long calls;
      const char *directory = getenv("KILL_IN");
      if (strncmp(path, directory, strlen(directory)) != 0) return;
      if (__atomic_add_fetch(&calls, 1, __ATOMIC_SEQ_CST) < atol(getenv("KILL_BEFORE"))) return;
      kill(getpid(), SIGKILL);
      for (;;) pause();
    }

    static void count_file(int file) {
      char link[64], path[4096] = {0};
      snprintf(link, sizeof link, "/proc/self/fd/%d", file);
      if (readlink(link, path, sizeof path - 1) > 0 && !strstr(path, "/next.tmp")) count(path);
    }

    #define WRAP(result, name, parameters, arguments, check) \
      result name parameters { \
        check; \
        return ((result (*) parameters)dlsym(RTLD_NEXT, #name)) arguments; \
      }

    WRAP(ssize_t, write, (int f, const void *b, size_t n), (f, b, n), count_file(f))
    WRAP(ssize_t, pwrite, (int f, const void *b, size_t n, off_t o), (f, b, n, o), count_file(f))
    WRAP(ssize_t, pwrite64, (int f, const void *b, size_t n, off_t o), (f, b, n, o), count_file(f))
    WRAP(int, fsync, (int f), (f), count_file(f))
    WRAP(int, fdatasync, (int f), (f), count_file(f))
    WRAP(int, ftruncate, (int f, off_t n), (f, n), count_file(f))
    WRAP(int, posix_fallocate, (int f, off_t o, off_t n), (f, o, n), count_file(f))
    WRAP(int, rename, (const char *p, const char *q), (p, q), count(p))
    WRAP(int, unlink, (const char *p), (p), count(p))
    WRAP(int, rmdir, (const char *p), (p), count(p))
    WRAP(int, mkdir, (const char *p, unsigned m), (p, m), count(p))
    """#

  private let folder: TemporaryDirectory
  private var library: String { folder.path + "/kill.so" }

  /// Compiles the library.
  init() async throws {
    folder = try TemporaryDirectory()
    let compiler = try await run(
      "/usr/bin/env", ["clang", "-shared", "-fPIC", "-x", "c", "-", "-o", library],
      input: Self.source + "\n", seconds: 120)
    guard compiler.code == 0 else { throw HarnessError("clang failed: \(compiler.errors)") }
  }

  /// Starts a server, and returns true if it is killed before `isStarted` holds. Otherwise it is killed then.
  func interrupts(
    _ server: ServerProcess, before number: Int, isStarted: (ChildProcess) -> Bool
  ) async throws -> Bool {
    let process = try server.launch(wrapper: [
      "/usr/bin/env", "LD_PRELOAD=\(library)", "KILL_IN=\(server.dataDirectory)",
      "KILL_BEFORE=\(number)",
    ])
    defer { process.kill() }
    if try await process.wait(seconds: 60, until: isStarted) { return false }
    guard process.exitCode == 128 + SIGKILL else {
      throw HarnessError(
        "write \(number): the server neither started nor was killed: \(server.log)")
    }
    return true
  }
}
