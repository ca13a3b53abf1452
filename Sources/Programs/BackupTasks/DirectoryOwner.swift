internal import Glibc
internal import KeelsonCommandRuntime
internal import KeelsonDescriptors

/// The account of a member, for which root runs a command on its data directory.
package struct DirectoryOwner {
  private let user: uid_t
  private let group: gid_t

  /// Deeper than anything that a command writes.
  private static let depthMax = 4

  /// Returns nil unless this process is root's, and the directory is another user's.
  init?(of directory: String) {
    var status = stat()
    guard geteuid() == 0, unsafe stat(directory, &status) == 0, status.st_uid != 0 else {
      return nil
    }
    user = status.st_uid
    group = status.st_gid
  }

  /// Runs `body`, and then gives root's files below `paths` to the owner of `directory`.
  package static func keeping<Value>(
    of directory: String, in paths: [String], _ body: () throws -> Value
  ) throws -> Value {
    let owner = DirectoryOwner(of: directory)
    // A command that fails may have written files too.
    let result = Result(catching: body)
    for path in paths where owner?.adopt(path, in: AT_FDCWD, depth: 0) == false {
      _ = try result.get()
      throw Failure(
        .inputOutput,
        "files in \(path) still belong to root; before you start the member, run:"
          + " \(ShellWord.line(["chown", "-R", "--reference=" + directory, path]))")
    }
    return try result.get()
  }

  /// Returns false after a failure. It follows no links, with which the owner could obtain other files.
  private func adopt(_ name: String, in parent: Int32, depth: Int) -> Bool {
    let descriptor = unsafe openat(parent, name, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC)
    guard descriptor >= 0 else { return errno == ENOENT || errno == ELOOP && depth > 0 }
    defer { close(descriptor) }
    var status = stat()
    guard unsafe fstat(descriptor, &status) == 0 else { return false }

    let isDirectory = status.st_mode & S_IFMT == S_IFDIR
    if status.st_uid == 0, isDirectory || status.st_nlink == 1 {
      guard fchown(descriptor, user, group) == 0 else { return false }
    }
    guard isDirectory, depth < Self.depthMax else { return true }
    guard let names = Directory.names(in: "/proc/self/fd/\(descriptor)") else { return false }
    return names.allSatisfy { $0 == "lost+found" || adopt($0, in: descriptor, depth: depth + 1) }
  }
}
