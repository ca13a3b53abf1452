internal import DequeModule
internal import KeelsonPrimitives
internal import Synchronization

/// The watch streams served by one thread. New events wake that thread once for all streams, and an event that many of
/// them receive is looked up once. Long fan-outs are split into time slices, with other work in between.
public final class WatchGroup: @unchecked Sendable {
  /// Wraps the closure, because a bare closure in a generic collection needs an extra heap allocation.
  private struct Client: Sendable {
    let pull: @Sendable () -> Void
  }

  /// Schedules a closure on the group's thread.
  public typealias Execute = @Sendable (@escaping @Sendable () -> Void) -> Void

  private let execute: Execute
  private let executeInNextSlice: Execute
  private let isTimeSliceExpired: @Sendable (Int) -> Bool
  /// The clients with output to pull. Each stream appears at most once until it has been pulled.
  private let ready = Mutex<[Client]>([])
  /// A reusable buffer for the clients being served. Confined to the group's thread.
  private var served: [Client] = []
  /// The number of `WatchStream.next` calls in the current time slice. Confined to the group's thread.
  var steps = 0
  /// A cache of the event that a stream read last. Confined to the group's thread.
  let lastEvent = LastWatchEvent()

  /// The maximum buffer capacity that is retained for reuse.
  private static let retainedCapacity = 4_096

  /// Creates a group that serves all ready clients in one pass, without time slices.
  /// - Parameter execute: schedules a closure on the group's thread. Called from any thread, with no lock held.
  public convenience init(execute: @escaping Execute) {
    self.init(execute: execute, executeInNextSlice: execute, isTimeSliceExpired: { _ in false })
  }

  /// Creates a group that serves its ready clients in time slices.
  /// - Parameters:
  ///   - execute: schedules a closure on the group's thread. Called from any thread, with no lock held.
  ///   - executeInNextSlice: schedules a closure on the group's thread, after other pending work. Called on that
  ///     thread.
  ///   - isTimeSliceExpired: returns whether the time slice has expired, given the number of `WatchStream.next` calls
  ///     made in it.
  public init(
    execute: @escaping Execute, executeInNextSlice: @escaping Execute,
    isTimeSliceExpired: @escaping @Sendable (_ steps: Int) -> Bool
  ) {
    self.execute = execute
    self.executeInNextSlice = executeInNextSlice
    self.isTimeSliceExpired = isTimeSliceExpired
  }

  /// Adds a client that has output to pull. Returns whether the caller must call `wake`.
  func add(_ pull: @escaping @Sendable () -> Void) -> Bool {
    ready.withLock { ready in
      ready.append(Client(pull: pull))
      return ready.count == 1
    }
  }

  /// Schedules the ready clients to be served on the group's thread.
  func wake() { execute { self.serve() } }

  private func serve() {
    var clients = served
    served = []
    ready.withLock { swap(&$0, &clients) }
    let count = serveTimeSlice(clients, from: 0)
    if count < clients.count { return postpone(clients, from: count) }
    clients.removeAll(keepingCapacity: clients.capacity <= Self.retainedCapacity)
    served = clients
  }

  /// Serves clients from index `first` until the time slice ends. Returns the index of the first unserved client.
  private func serveTimeSlice(_ clients: [Client], from first: Int) -> Int {
    steps = 0
    var index = first
    while index < clients.count, index == first || !isTimeSliceExpired(steps) {
      clients[index].pull()
      index += 1
    }
    // Clear the cached event, or it would stay in memory until the next one, which may take long.
    lastEvent.forget()
    return index
  }

  /// Defers the remaining clients to later time slices. Clients woken in the meantime do not wait for them.
  private func postpone(_ clients: [Client], from first: Int) {
    executeInNextSlice {
      let index = self.serveTimeSlice(clients, from: first)
      if index < clients.count { self.postpone(clients, from: index) }
    }
  }
}

/// A cache of the last event looked up, which the next watch usually needs too. Used by one thread at a time.
final class LastWatchEvent {
  private(set) var position: SubRevision?
  /// Single-element arrays of the event, with and without its previous version.
  private var whole: [WatchEvent] = []
  private var plain: [WatchEvent] = []

  /// Returns the event in an array that all recipients share. Nil if the event, or a needed previous value, was
  /// evicted.
  func events(
    at position: SubRevision, withPrevious: Bool, in source: any WatchSource
  ) -> [WatchEvent]? {
    if self.position != position {
      guard let found = source.recentEvents(at: [position]) else { return nil }
      whole = found
      plain = found.map(\.withoutPrevious)
      self.position = position
    }
    if !withPrevious { return plain }
    return whole.contains(where: \.lacksPreviousValue) ? nil : whole
  }

  func forget() {
    position = nil
    (whole, plain) = ([], [])
  }
}
