internal import CKeelsonFutex
internal import Glibc
internal import Synchronization

/// An operating system thread for blocking work.
package final class MemberThread: Sendable {
  private final class Start: Sendable {
    let name: String
    let body: @Sendable () -> Void

    init(name: String, body: @escaping @Sendable () -> Void) {
      self.name = name
      self.body = body
    }
  }

  /// The stack size of each thread. Encoding a CRD at the nesting limit needs more than 1 MiB. Unused pages take no memory.
  private static let stackBytes = 8 << 20

  private let thread: Mutex<pthread_t?>

  /// Starts a thread. Only the first 15 bytes of `name` are shown.
  package init(_ name: String, _ body: @escaping @Sendable () -> Void) throws(MemberError) {
    var attributes = pthread_attr_t()
    unsafe pthread_attr_init(&attributes)
    defer { unsafe pthread_attr_destroy(&attributes) }
    unsafe pthread_attr_setstacksize(&attributes, Self.stackBytes)
    let start = unsafe Unmanaged.passRetained(Start(name: name, body: body))
    var started = pthread_t()
    let result = unsafe pthread_create(
      &started, &attributes,
      { argument in
        guard let argument = unsafe argument else { return nil }
        let start = unsafe Unmanaged<Start>.fromOpaque(argument).takeRetainedValue()
        unsafe start.name.withCString { unsafe keelson_thread_name($0) }
        start.body()
        return nil
      }, start.toOpaque())
    if result != 0 {
      unsafe start.release()
      throw .noThread(errno: result)
    }
    thread = Mutex(started)
  }

  /// Waits for the thread to exit. Must not be called from the thread itself.
  package func join() {
    let ended = thread.withLock { $0.take() }
    if let ended { pthread_join(ended, nil) }
  }
}
