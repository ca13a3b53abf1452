internal import Glibc

/// Operations on a directory by its path. They report the reason for a failure in `errno`.
package enum Directory {
  /// Returns the names of the entries in no particular order, without `.` and `..`.
  /// - Returns: nil on failure, also if only a part could be read.
  package static func names(in path: String) -> [String]? {
    guard let stream = unsafe opendir(path) else { return nil }
    defer { unsafe closedir(stream) }
    var names: [String] = []
    while true {
      errno = 0
      guard let entry = unsafe readdir(stream) else { return errno == 0 ? names : nil }
      let name = unsafe withUnsafePointer(to: &entry.pointee.d_name) {
        unsafe $0.withMemoryRebound(to: CChar.self, capacity: 256) { unsafe String(cString: $0) }
      }
      if name != "." && name != ".." { names.append(name) }
    }
  }
}
