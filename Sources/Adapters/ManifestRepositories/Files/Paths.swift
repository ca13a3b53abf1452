/// Operations on absolute paths without `.` or `..`.
enum Paths {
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

  /// Returns the components of a path as a user writes it.
  static func steps(of path: some StringProtocol) -> [Substring] {
    String(path).split(separator: "/").filter { $0 != "." }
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
