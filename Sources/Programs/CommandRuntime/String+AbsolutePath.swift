internal import Glibc

extension String {
  /// The path as a process with another working directory needs it. It need not exist, and links
  /// stay as they are.
  ///
  /// If the working directory has been deleted, the path stays relative, and any use of it fails.
  package var absolutePath: String {
    guard !hasPrefix("/"), let current = unsafe getcwd(nil, 0) else { return self }
    defer { unsafe free(current) }
    return unsafe String(cString: current) + "/" + self
  }
}
