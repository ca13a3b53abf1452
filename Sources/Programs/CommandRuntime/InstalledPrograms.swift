internal import Glibc

/// Finds the programs that commands run or link to.
package enum InstalledPrograms {
  /// Returns the path of `keelson`. The one beside this program is preferred, because it has the same version.
  package static func server() throws(Failure) -> String {
    let own = resolved("/proc/self/exe").flatMap { file in
      file.lastIndex(of: "/").map { String(file[..<$0]) }
    }
    guard let server = find("keelson", preferring: own) else {
      throw Failure(.error, "the program keelson is neither beside keelsonctl nor on the PATH")
    }
    return server
  }

  /// Looks for a program in a folder, and then on the `PATH`.
  package static func find(_ name: String, preferring folder: String? = nil) -> String? {
    let path = unsafe getenv("PATH").map { unsafe String(cString: $0) } ?? ""
    let folders = (folder.map { [$0] } ?? []) + path.split(separator: ":").map(String.init)
    return folders.lazy.map { "\($0)/\(name)" }.first { unsafe access($0, X_OK) == 0 }.flatMap(
      resolved)
  }

  /// Returns the absolute path without links; nil if there is no such file.
  package static func resolved(_ path: String) -> String? {
    guard let pointer = unsafe realpath(path, nil) else { return nil }
    defer { unsafe free(pointer) }
    return unsafe String(cString: pointer)
  }
}
