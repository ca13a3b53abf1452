internal import CKeelsonFutex
internal import Glibc
package import KeelsonPrimitives
internal import Synchronization

/// Breaks a crash loop: work on a key that has crashed this member twice is skipped.
///
/// The crashing thread records its own key from a signal handler. So a kill, a power failure or a
/// crash of another thread never counts, and guarded work costs no I/O. An OOM kill must not count:
/// it hits the whole process, so a client could have any key blamed for its own requests.
///
/// In format 1, the file has a line `1 VERSION KEY` for each crash. Only the lines of the running
/// version count, because another one may not have the bug.
package struct CrashGuard: Sendable {
  private final class Skipped: Sendable {
    let keys: Set<Bytes>

    init(_ keys: some Sequence<Bytes>) { self.keys = Set(keys) }
  }

  /// Follows the key in the file, so that an object that has only crashed a controller still loads.
  private let suffix: Bytes

  private init(suffix: String) { self.suffix = Bytes(suffix.utf8) }

  package static let controller = CrashGuard(suffix: "")
  /// Compiling a CRD's schema. A skipped CRD is not served, and policies with it as `paramKind` deny.
  package static let schema = CrashGuard(suffix: " (schema)")
  /// Loading an object into an index or a cache.
  ///
  /// A skipped policy, binding or webhook configuration fails all writes but its repair with 503, whatever its
  /// `failurePolicy`. A role, pod or APIService grants or serves nothing, a Service or its range stops the allocation of
  /// addresses, and `--manifests-dir` is not applied until it changes.
  package static let load = CrashGuard(suffix: " (load)")

  /// The keys that are skipped until the process ends, as the file spells them.
  package static var skipped: Set<Bytes> { installed.load()?.keys ?? [] }

  private static let installed = AtomicLazyReference<Skipped>()
  private static let prefix = "1 \(Version.keelson) "
  private static let newline = UInt8(ascii: "\n")

  /// Starts to record crashes. Only the first call in a process has an effect.
  /// - Parameter contents: what earlier processes have written to `file`.
  package static func install(file: String, contents: Bytes) {
    var seen: Set<Bytes> = []
    let keys = contents.split(separator: Self.newline).filter { $0.starts(with: Self.prefix.utf8) }
      .map { Bytes($0.dropFirst(Self.prefix.utf8.count)) }
    unsafe keelson_crash_install(file, Self.prefix)
    _ = installed.storeIfNil(Skipped(keys.filter { !seen.insert($0).inserted }))
  }

  /// Makes a thread that crashes call `body` first. It runs in a signal handler, so it must not lock or allocate.
  package static func beforeCrash(_ body: @escaping @convention(c) () -> Void) {
    keelson_crash_observe(body)
  }

  package func skips(_ key: Bytes) -> Bool {
    let skipped = Self.skipped
    return !skipped.isEmpty && skipped.contains(Self.recorded(key + suffix))
  }

  /// Runs `body`, or returns nil if the key is skipped. The caller must then fail closed.
  package func run<Output, Failure>(
    for key: Bytes, _ body: () throws(Failure) -> Output
  ) throws(Failure) -> Output? {
    if Self.installed.load() == nil { return try body() }
    if skips(key) { return nil }
    let key = suffix.isEmpty ? key : key + suffix
    return try unsafe key.withUnsafeBufferPointer { bytes throws(Failure) in
      let outer = unsafe keelson_crash_exchange(.init(bytes: bytes.baseAddress, count: bytes.count))
      defer { _ = unsafe keelson_crash_exchange(outer) }
      #if DEBUG || PLANTED_BUGS
        if let start = Self.trappingKey, key.starts(with: start) {
          fatalError("a planted bug")
        }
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
