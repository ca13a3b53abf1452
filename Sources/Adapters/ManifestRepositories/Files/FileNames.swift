internal import KeelsonPrimitives

/// The paths of files as the user knows them, by their canonical paths.
struct FileNames {
  private var given: [String: String] = [:]
  private let workingFolder: String

  init(relativeTo workingFolder: String) { self.workingFolder = workingFolder }

  /// Returns false if the file has a name already.
  mutating func add(_ name: String, for path: String) -> Bool {
    guard given[path] == nil else { return false }
    given[path] = name
    return true
  }

  /// Whether a file is in the input of any checkout. One checkout may lie within another.
  func has(_ path: String) -> Bool { given[path] != nil }

  subscript(path: String) -> ByteString {
    ByteString(given[path] ?? Paths.relative(path, to: workingFolder))
  }
}
