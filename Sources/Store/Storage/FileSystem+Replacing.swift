public import KeelsonEnvironment
public import KeelsonPrimitives

extension FileSystem {
  /// Replaces a file's contents atomically and durably.
  public func replace(_ directory: String, _ name: String, with bytes: Bytes) throws(FileError) {
    let path = directory + "/" + name
    let new = path + ".new"
    if try exists(new) { try remove(new) }
    let handle = try open(new, .create)
    try handle.write(bytes, at: 0)
    try handle.synchronizeData()
    try rename(new, to: path)
    try synchronizeDirectory(directory)
  }

  /// Removes a directory recursively, if it exists.
  public func removeTree(_ path: String) throws(FileError) {
    let names: [String]
    do throws(FileError) { names = try list(path) } catch {
      if case .notFound = error { return }
      throw error
    }
    for name in names {
      let entry = path + "/" + name
      if (try? list(entry)) != nil {
        try removeTree(entry)
      } else {
        try remove(entry)
      }
    }
    // Ignore a failure: another process may have added a file in the meantime.
    try? removeDirectory(path)
  }
}
