internal import CFutex
internal import Glibc
package import Primitives

/// Breaks a crash loop: work on a key that has crashed this member twice is skipped.
///
/// The crashing thread records its own key from a signal handler. So a kill, a power failure or a
/// crash of another thread never counts, and guarded work costs no I/O.
///
/// In format 1, the file has a line `1 VERSION KEY` for each crash. Only the lines of the running
/// version count, because another one may not have the bug.
package final class CrashGuard: Sendable {
  /// The keys that are skipped until the process ends, as the file spells them.
  package let skipped: Set<Bytes>

  private static let prefix = "1 \(Version.keelson) "
  private static let newline = UInt8(ascii: "\n")

  /// Starts to record crashes. A process can have one guard.
  /// - Parameter contents: what earlier processes have written to `file`.
  package init(file: String, contents: Bytes) {
    var seen: Set<Bytes> = []
    let keys = contents.split(separator: Self.newline).filter { $0.starts(with: Self.prefix.utf8) }
      .map { Bytes($0.dropFirst(Self.prefix.utf8.count)) }
    skipped = Set(keys.filter { !seen.insert($0).inserted })
    unsafe keelson_crash_install(file, Self.prefix)
  }

  /// Runs `body`, or returns nil if the key is skipped. Never guard work that denies requests.
  package func run<Output, Failure>(
    for key: Bytes, _ body: () throws(Failure) -> Output
  ) throws(Failure) -> Output? {
    if !skipped.isEmpty, skipped.contains(Self.recorded(key)) { return nil }
    return try unsafe key.withUnsafeBufferPointer { bytes throws(Failure) in
      let outer = unsafe keelson_crash_exchange(.init(bytes: bytes.baseAddress, count: bytes.count))
      defer { _ = unsafe keelson_crash_exchange(outer) }
      #if DEBUG || PLANTED_BUGS
        if key == Self.trappingKey { fatalError("a planted bug") }
        if key == Self.overflowingKey { _ = Self.recurse(key) }
      #endif
      return try body()
    }
  }

  private static func recorded(_ key: Bytes) -> Bytes {
    key.prefix(Int(KEELSON_CRASH_KEY_BYTES)).map { $0 == newline ? UInt8(ascii: " ") : $0 }
  }

  #if DEBUG || PLANTED_BUGS
    private static let trappingKey = variable("TEST_TRAPPING_KEY")
    private static let overflowingKey = variable("TEST_OVERFLOWING_KEY")

    private static func variable(_ name: String) -> Bytes? {
      unsafe getenv(name).map { unsafe Bytes(String(cString: $0).utf8) }
    }

    private static func recurse(_ key: Bytes) -> Bytes { key.isEmpty ? key : recurse(key) + key }
  #endif
}
