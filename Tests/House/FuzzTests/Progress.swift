import Glibc
import KeelsonTestSupport
import Testing

/// The number of the current input, in a file that outlives the process.
struct Progress {
  private let descriptor: CInt

  /// Opens the file in the process that may crash, and redirects its error output to a second file.
  init(_ path: String) {
    descriptor = open(path, O_WRONLY | O_CLOEXEC)
    guard descriptor >= 0 else { fatalError("\(path) cannot be opened: error \(errno)") }
    let words = open(Self.wordsPath(path), O_CREAT | O_TRUNC | O_WRONLY | O_CLOEXEC, 0o600)
    if words >= 0 { dup2(words, STDERR_FILENO) }
  }

  /// Records that this input runs next.
  func note(_ number: Int) {
    var value = Int64(number).littleEndian
    guard pwrite(descriptor, &value, 8, 0) == 8 else { fatalError("error \(errno)") }
  }

  static func makeFile(_ name: String) throws -> String {
    let path = "/tmp/keelson-fuzz-\(name)-\(getpid())"
    let descriptor = open(path, O_CREAT | O_TRUNC | O_RDWR | O_CLOEXEC, 0o600)
    try #require(descriptor >= 0, "\(path) cannot be created: error \(errno)")
    close(descriptor)
    return path
  }

  /// Removes a run's files. After a failure it records the last input and the process's error output.
  static func report(_ path: String, test: String, hasFailed: Bool) {
    let seed = FuzzRun.seed
    let number = contents(path, last: 8).reversed().reduce(0 as UInt64) { $0 << 8 | UInt64($1) }
    let words = String(decoding: contents(wordsPath(path), last: 4_000), as: UTF8.self)
    unlink(path)
    unlink(wordsPath(path))
    guard hasFailed else { return }
    Issue.record(
      """
      Input \(number) of seed \(seed) ended the process;
      \(TestSettings.replay(seed: seed, filter: test))
      \(words)
      """)
  }

  private static func wordsPath(_ path: String) -> String { path + ".words" }

  /// The last bytes of a file; none if it cannot be read.
  private static func contents(_ path: String, last count: Int) -> [UInt8] {
    let descriptor = open(path, O_RDONLY | O_CLOEXEC)
    guard descriptor >= 0 else { return [] }
    defer { close(descriptor) }
    let size = Int(lseek(descriptor, 0, SEEK_END))
    return [UInt8](unsafeUninitializedCapacity: count) { buffer, filled in
      filled = max(0, pread(descriptor, buffer.baseAddress, count, max(0, size - count)))
    }
  }
}
