/// Releases the records of an abandoned response on a reader thread, because freeing many of them would block the event
/// loop.
struct RecordRelease: Sendable {
  /// The maximum number of records that are released directly on the event loop.
  private static let quickRecords = 4_096

  /// Runs work on the given number of records on another thread. Returns false if it cannot be queued.
  typealias Offload = @Sendable (_ records: Int, @escaping @Sendable () -> Void) -> Bool

  let offload: Offload

  /// Passes the last reference to `rest` to a reader thread, unless it holds only a few records.
  func keep(_ rest: some Sendable, records: Int) {
    guard records > Self.quickRecords else { return }
    _ = offload(records) { withExtendedLifetime(rest) {} }
  }
}
