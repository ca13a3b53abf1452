internal import Glibc

/// Returns a path that means the same in a process with another working directory.
func absolutePath(_ path: String) -> String {
  guard !path.hasPrefix("/"), let current = unsafe getcwd(nil, 0) else { return path }
  defer { unsafe free(current) }
  return unsafe String(cString: current) + "/" + path
}
