internal import CRocksDB
internal import Glibc
internal import Primitives
internal import Synchronization

/// An open RocksDB database, and the promise that nothing of it is used after, or still open at, its closing.
///
/// RocksDB ends the process when it is closed while an iterator is alive, and reads freed memory when it is used
/// afterwards. So every use runs inside `use`, which `close` waits for; pinned states are registered and end with the
/// database. The lock prefers readers: a use inside another one, as from a scan's body, does not deadlock.
@safe
final class RocksHandle: @unchecked Sendable {
  private let lock: UnsafeMutablePointer<pthread_rwlock_t>
  /// Nil once closed; changed under the write lock alone.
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

  /// Whether `close` has begun: long reads end early.
  var isClosing: Bool { closing.load(ordering: .relaxed) }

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
  func use<Answer>(
    _ body: (RocksDatabase, RocksSettings) throws(EngineError) -> Answer
  ) throws(EngineError) -> Answer {
    unsafe pthread_rwlock_rdlock(lock)
    defer { unsafe pthread_rwlock_unlock(lock) }
    guard let database = unsafe database, !isClosing else { throw RocksError.closed }
    return try unsafe body(database, settings)
  }

  /// Pins the present state until `release` or `close`. Nobody may write meanwhile.
  func pin(_ directory: String) throws(EngineError) -> PinnedState {
    try unsafe use { (database, _) throws(EngineError) in
      let pin = try unsafe PinnedState(database, directory)
      pins.withLock { $0[ObjectIdentifier(pin)] = pin }
      return pin
    }
  }

  /// Releases a state; nothing happens if the database has been closed since.
  func release(_ pin: PinnedState) {
    unsafe pthread_rwlock_rdlock(lock)
    defer { unsafe pthread_rwlock_unlock(lock) }
    pins.withLock { $0.removeValue(forKey: ObjectIdentifier(pin)) }?.end()
  }

  /// Ends long reads and reclaims, waits for every use, and closes. Later calls do nothing.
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

/// Copies RocksDB's message and frees it.
func takeMessage(_ message: UnsafeMutablePointer<CChar>?) -> String {
  guard let message = unsafe message else { return "" }
  defer { unsafe rocksdb_free(message) }
  return unsafe String(cString: message)
}
