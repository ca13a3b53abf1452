internal import CKeelsonRocksDB
internal import Glibc
internal import KeelsonPrimitives
internal import Synchronization

/// Owns an open RocksDB database, and ensures that nothing is in use when it closes or is used afterwards.
///
/// RocksDB aborts if it is closed while an iterator is alive, and reads freed memory if it is used after closing. So
/// every access runs inside `use`, which `close` waits for, and pinned states are registered and destroyed with the
/// database. The lock prefers readers, so a nested `use`, such as from a scan's callback, does not deadlock.
@safe
final class RocksHandle: @unchecked Sendable {
  private let lock: UnsafeMutablePointer<pthread_rwlock_t>
  /// The open database, or nil once it is closed. Modified only under the write lock.
  private var database: RocksDatabase?
  private let settings: RocksSettings
  private let pins = Mutex<[ObjectIdentifier: PinnedState]>([:])
  private let closing = Atomic(false)
  private let readOnly: Atomic<Bool>

  init(
    directory: String, options: RocksEngine.Options, mode: RocksOpenMode
  ) throws(EngineError) {
    settings = try RocksSettings(options)
    unsafe database = try RocksDatabase(directory, settings, mode)
    readOnly = Atomic(mode == .readOnly)
    unsafe lock = .allocate(capacity: 1)
    let result = unsafe pthread_rwlock_init(lock, nil)
    invariant(result == 0, "a lock could not be made: error \(result)")
  }

  deinit {
    close()
    unsafe pthread_rwlock_destroy(lock)
    unsafe lock.deallocate()
  }

  /// Whether `close` has been called. Long reads then stop early.
  var isClosing: Bool { closing.load(ordering: .relaxed) }

  var fileSteps: UInt64 { settings.fileSteps.value }

  var isReadOnly: Bool { readOnly.load(ordering: .relaxed) }

  /// Replaces a read-only database with a writable one. If that fails, the handle is closed.
  func reopenForWriting(_ directory: String) throws(EngineError) {
    unsafe pthread_rwlock_wrlock(lock)
    defer { unsafe pthread_rwlock_unlock(lock) }
    guard let open = unsafe database else { throw RocksError.closed }
    invariant(pins.withLock { $0.isEmpty }, "a database with snapshots is reopened")
    unsafe open.close()
    unsafe database = nil
    unsafe database = try RocksDatabase(directory, settings, .readWrite)
    readOnly.store(false, ordering: .relaxed)
  }

  /// Runs `body` with the open database, or throws if it is closed.
  func use<Output>(
    _ body: (RocksDatabase, RocksSettings) throws(EngineError) -> Output
  ) throws(EngineError) -> Output {
    unsafe pthread_rwlock_rdlock(lock)
    defer { unsafe pthread_rwlock_unlock(lock) }
    guard let database = unsafe database, !isClosing else { throw RocksError.closed }
    return try unsafe body(database, settings)
  }

  /// Pins a point-in-time view of the database until `release` or `close`. No write may run during this call.
  func pin(_ directory: String) throws(EngineError) -> PinnedState {
    try unsafe use { (database, _) throws(EngineError) in
      let pin = try unsafe PinnedState(database, directory)
      pins.withLock { $0[ObjectIdentifier(pin)] = pin }
      return pin
    }
  }

  /// Releases a view that `pin` returned. Does nothing if the database has been closed.
  func release(_ pin: PinnedState) {
    unsafe pthread_rwlock_rdlock(lock)
    defer { unsafe pthread_rwlock_unlock(lock) }
    pins.withLock { $0.removeValue(forKey: ObjectIdentifier(pin)) }?.end()
  }

  /// Cancels long reads and manual compactions, waits for all accesses to finish, and closes. Idempotent.
  func close() {
    closing.store(true, ordering: .relaxed)
    unsafe pthread_rwlock_rdlock(lock)
    if let database = unsafe database { unsafe rocksdb_disable_manual_compaction(database.pointer) }
    unsafe pthread_rwlock_unlock(lock)
    unsafe pthread_rwlock_wrlock(lock)
    defer { unsafe pthread_rwlock_unlock(lock) }
    guard let open = unsafe database else { return }
    pins.withLock { pins in
      for pin in pins.values { pin.end() }
      pins.removeAll()
    }
    unsafe open.close()
    unsafe database = nil
  }
}

/// Copies an error message that RocksDB allocated, and frees the original.
func takeMessage(_ message: UnsafeMutablePointer<CChar>?) -> String {
  guard let message = unsafe message else { return "" }
  defer { unsafe rocksdb_free(message) }
  return unsafe String(cString: message)
}
