internal import Glibc

/// Resolves a path against the working directory. It need not exist, and links stay as they are.
func absolutePath(_ path: String) throws(Failure) -> String {
  if path.hasPrefix("/") { return path }
  guard let here = unsafe getcwd(nil, 0) else {
    throw Failure(.inputOutput, "the working directory is gone")
  }
  defer { unsafe free(here) }
  return unsafe String(cString: here) + "/" + path
}
