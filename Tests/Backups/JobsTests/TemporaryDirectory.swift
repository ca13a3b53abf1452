import Glibc

/// A temporary directory, which is removed with all its content.
final class TemporaryDirectory: Sendable {
  let path: String

  init() {
    var template = Array("/tmp/keelson-jobs-XXXXXX".utf8CString)
    path = template.withUnsafeMutableBufferPointer { buffer in
      guard mkdtemp(buffer.baseAddress!) != nil else { fatalError("no temporary directory") }
      return String(cString: buffer.baseAddress!)
    }
  }

  deinit { _ = system("rm -rf \(path)") }

  /// Returns the sorted names in one of its folders, including hidden ones.
  func names(in folder: String) -> [String] {
    guard let stream = opendir(path + "/" + folder) else { return [] }
    defer { closedir(stream) }
    var names: [String] = []
    while let entry = readdir(stream) {
      let name = withUnsafeBytes(of: entry.pointee.d_name) { bytes in
        String(decoding: bytes.prefix { $0 != 0 }, as: UTF8.self)
      }
      if name != ".", name != ".." { names.append(name) }
    }
    return names.sorted()
  }

  /// Creates a file, or replaces its content.
  func write(_ text: String, to name: String) {
    guard let file = fopen(path + "/" + name, "w") else { fatalError("\(name) cannot be written") }
    fputs(text, file)
    fclose(file)
  }
}
