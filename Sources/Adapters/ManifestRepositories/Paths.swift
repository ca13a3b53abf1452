internal import Glibc

/// Operations on paths. Except for `canonical`, they expect absolute paths without `.` or `..`.
enum Paths {
  /// Returns the absolute path without links; nil if it does not exist.
  static func canonical(_ path: String) -> String? {
    guard !path.utf8.contains(0), let resolved = unsafe realpath(path, nil) else { return nil }
    defer { unsafe free(resolved) }
    return unsafe String(cString: resolved)
  }

  /// Like `canonical`, but does not follow a link in the last component.
  static func place(of path: String) -> String? {
    let folder = canonical(parent(of: path.hasPrefix("/") ? path : "./" + path))
    return folder.map { ($0 == "/" ? "" : $0) + "/" + name(of: path) }
  }

  static func isFolder(_ path: String) -> Bool { type(of: path) == S_IFDIR }

  static func isFile(_ path: String) -> Bool { type(of: path) == S_IFREG }

  private static func type(of path: String) -> mode_t? {
    var status = stat()
    return unsafe stat(path, &status) == 0 ? status.st_mode & S_IFMT : nil
  }

  static func parent(of path: String) -> String {
    let slash = path.utf8.lastIndex(of: UInt8(ascii: "/")) ?? path.startIndex
    return slash == path.startIndex ? "/" : String(path[..<slash])
  }

  static func name(of path: String) -> String {
    String(
      decoding: path.utf8.split(separator: UInt8(ascii: "/")).last ?? path[...].utf8, as: UTF8.self)
  }

  /// Returns the path and the folders above it, up to `root`.
  static func ancestry(of path: String, upTo root: String = "/") -> [String] {
    Array(sequence(first: path) { $0 == root || $0 == "/" ? nil : parent(of: $0) })
  }

  static func isWithin(_ path: String, _ folder: String) -> Bool {
    path == folder || folder == "/" || path.utf8.starts(with: (folder + "/").utf8)
  }

  static func relative(_ path: String, to folder: String) -> String {
    let target = path.split(separator: "/")
    let start = folder.split(separator: "/")
    let common = zip(target, start).prefix { $0 == $1 }.count
    let steps = Array(repeating: "..", count: start.count - common) + target.dropFirst(common)
    return steps.isEmpty ? "." : steps.joined(separator: "/")
  }
}
