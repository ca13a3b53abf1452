internal import KeelsonMember
internal import KeelsonClient
internal import KeelsonEnvironment
internal import KeelsonLinuxEnvironment
internal import KeelsonPrimitives

/// Merges the changes of a store with regular readings of its revision.
///
/// Progress notifications would not do: those of older etcd releases can overtake events.
enum SourceFeed {
  enum Item: Sendable {
    case changes(WatchResponse)
    case reading(Reading)
  }

  /// At `time`, the source had no revision after `revision`.
  struct Reading: Sendable {
    let revision: Revision
    let time: WallTime
  }

  private typealias Delivery = (item: Item, done: AsyncStream<Void>.Continuation)
  private typealias Channel = AsyncThrowingStream<Delivery, any Error>

  private static let readingInterval = Duration.seconds(1)
  /// A new start reads the whole source, which would add to the load that has made a reading fail.
  private static let failedReadingsMax = 5

  /// Passes items to `body` until it throws, or the connection to the source ends.
  static func follow(
    _ source: StoreClient, after revision: Revision, _ body: (Item) async throws -> Void
  ) async throws {
    let (deliveries, channel) = Channel.makeStream()
    let watching = produce(into: channel) { send in
      var request = WatchRequest(.all, startRevision: revision.next)
      // The source may come back from a backup, with other changes under the same revisions.
      request.resumes = false
      for try await response in source.watch(request) {
        await send(.changes(response))
      }
    }
    defer { watching.cancel() }
    let reading = produce(into: channel) { try await read(source, $0) }
    defer { reading.cancel() }

    for try await delivery in deliveries {
      try await body(delivery.item)
      delivery.done.finish()
    }
  }

  private static func read(_ source: StoreClient, _ send: (Item) async -> Void) async throws {
    var failures = 0
    while true {
      let time = LinuxClock().wallTime()
      do {
        let response = try await source.range(RangeRequest(.key(MirrorKeys.state)))
        failures = 0
        await send(.reading(Reading(revision: response.header.revision, time: time)))
      } catch {
        failures += 1
        if failures == failedReadingsMax { throw error }
      }
      try await Task.sleep(for: readingInterval)
    }
  }

  /// Starts a producer. It waits until its item has been handled, so the channel holds one of each.
  private static func produce(
    into channel: Channel.Continuation,
    _ body: @escaping @Sendable ((Item) async -> Void) async throws -> Void
  ) -> Task<Void, Never> {
    Task {
      do {
        try await body { item in
          let (receipt, done) = AsyncStream<Void>.makeStream()
          channel.yield((item, done))
          for await _ in receipt {}
        }
        channel.finish()
      } catch {
        channel.finish(throwing: error)
      }
    }
  }
}
