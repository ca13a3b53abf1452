internal import KeelsonHTTPServer
internal import KeelsonMVCC
internal import KeelsonPrimitives

/// The state that the watches of one event loop share. `@unchecked Sendable`: confined to that loop.
final class WatchLoop: @unchecked Sendable {
  /// The cache key of an encoded watch response with one event.
  struct Key: Hashable {
    var header: ResponseHeader
    var watchID: Int64
    var event: SubRevision
    var hasPrevious: Bool
  }

  /// The last encoded watch response, cached while the event loop serves one batch of watches. `@unchecked Sendable`:
  /// confined to the event loop.
  private final class Last: @unchecked Sendable {
    var response: (key: Key, bytes: Bytes)?
  }

  let group: WatchGroup
  private let last: Last

  init(_ loop: CallLoop) {
    let last = Last()
    self.last = last
    func forgetting(_ execute: @escaping WatchGroup.Execute) -> WatchGroup.Execute {
      { serve in
        execute {
          serve()
          last.response = nil
        }
      }
    }
    group = WatchGroup(
      execute: forgetting(loop.execute), executeInNextSlice: forgetting(loop.executeInNextSlice),
      isTimeSliceExpired: loop.isTimeSliceExpired)
  }

  /// Returns a single-event response, encoding it only once for consecutive watches with the same key.
  func response(_ key: Key, _ write: () -> Bytes) -> Bytes {
    if let last = last.response, last.key == key { return last.bytes }
    let response = write()
    last.response = (key, response)
    return response
  }
}
