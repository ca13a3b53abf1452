internal import KeelsonEtcdProtocol
internal import KeelsonHTTPTransport
internal import KeelsonPrimitives
internal import SwiftProtobuf
internal import Synchronization

/// Renews leases over one keep-alive stream, and notifies subscribers when a lease expires. A stream that breaks or
/// stalls is reopened on another endpoint.
final class LeaseRenewer: Sendable {
  typealias Instant = ContinuousClock.Instant

  /// Keeps one lease alive for the lifetime of this object.
  final class Subscription: Sendable {
    let mailbox = RenewalMailbox()
    private let lease: LeaseID
    private let renewer: LeaseRenewer

    init(lease: LeaseID, renewer: LeaseRenewer) {
      self.lease = lease
      self.renewer = renewer
      renewer.add(mailbox, to: lease)
    }

    deinit {
      renewer.remove(mailbox, from: lease)
      mailbox.end()
    }
  }

  private struct State {
    var schedule = LeaseSchedule()
    var workers: [Task<Void, Never>] = []
    var isStopped = false
  }

  /// The polling interval for due renewals. A lease's TTL is at least a second.
  private static let tick = Duration.milliseconds(100)

  private let pool: EndpointPool
  private let tokens: TokenCache
  private let state: Mutex<State>

  init(_ configuration: Configuration, pool: EndpointPool, tokens: TokenCache) {
    self.pool = pool
    self.tokens = tokens
    let assumed = configuration.requestTimeout ?? .seconds(5)
    state = Mutex(State(schedule: LeaseSchedule(assumedTime: assumed)))
  }

  func stop() {
    let (workers, mailboxes) = state.withLock { state in
      state.isStopped = true
      defer { state.workers = [] }
      return (state.workers, state.schedule.removeAll())
    }
    for worker in workers { worker.cancel() }
    for mailbox in mailboxes { mailbox.end() }
  }

  /// Records the TTL of a lease that was just granted or renewed.
  func note(_ lease: LeaseID, seconds: Int64, from instant: Instant) {
    state.withLock { $0.schedule.note(lease, seconds: seconds, from: instant) }
  }

  private func add(_ mailbox: RenewalMailbox, to lease: LeaseID) {
    let isStopped = state.withLock { state in
      if state.isStopped { return true }
      state.schedule.add(mailbox, to: lease, at: .now)
      if state.workers.isEmpty {
        state.workers = [Task { await self.renew() }, Task { await self.monitorExpiry() }]
      }
      return false
    }
    if isStopped { mailbox.end() }
  }

  private func remove(_ mailbox: RenewalMailbox, from lease: LeaseID) {
    let workers = state.withLock { state -> [Task<Void, Never>] in
      state.schedule.remove(mailbox, from: lease)
      guard state.schedule.isEmpty else { return [] }
      defer { state.workers = [] }
      return state.workers
    }
    for worker in workers { worker.cancel() }
  }

  /// Reports expired leases on time, even while renewals are blocked.
  private func monitorExpiry() async {
    while !Task.isCancelled {
      let (ended, next) = state.withLock { state in
        (state.schedule.removeExpired(at: .now), state.schedule.nextExpiry)
      }
      for (mailbox, error) in ended { mailbox.end(error) }
      let look = min(next ?? .now + Self.tick, .now + Self.tick)
      guard (try? await Task.sleep(until: look, clock: .continuous)) != nil else { return }
    }
  }

  /// Runs one keep-alive stream after another until no lease is left.
  private func renew() async {
    while !Task.isCancelled {
      let renewalTimeout = state.withLock { $0.schedule.renewalTimeout }
      do throws(KeelsonError) {
        let deadline = Deadline(after: renewalTimeout)
        var headers = try await tokens.current(within: deadline)
        headers.append(
          ByteString(StoreClient.leaderRequired.0), ByteString(StoreClient.leaderRequired.1))
        let (connection, slot) = try await pool.connection(within: deadline)
        do throws(CallStatus) {
          let stream = try await connection.openStream(Method.leaseKeepAlive, headers: headers)
          if await serve(stream, slot) { connection.retire(because: "it does not renew leases") }
        } catch {}
        if !Task.isCancelled { pool.reportFailure(of: slot) }
      } catch {
        // Retry in the next iteration. Shutting down the client cancels this task, which ends the loop.
      }
      state.withLock { $0.schedule.resendOutstanding(at: .now) }
      try? await Task.sleep(for: Self.tick / 2)
    }
  }

  /// Sends due renewals and receives responses until either direction of the stream fails.
  /// - Returns: whether a response is overdue.
  private func serve(_ stream: ClientStream, _ slot: EndpointSlot) async -> Bool {
    await withTaskGroup(of: Bool.self) { group in
      group.addTask {
        await self.receive(from: stream, slot)
        return false
      }
      group.addTask {
        await self.send(to: stream)
        return false
      }
      group.addTask { await self.waitForDelay() }
      let isOverdue = await group.next() ?? false
      stream.cancel()
      group.cancelAll()
      return isOverdue
    }
  }

  private func send(to stream: ClientStream) async {
    while !Task.isCancelled {
      for lease in state.withLock({ $0.schedule.takeDue(at: .now) }) {
        var request = Etcdserverpb_LeaseKeepAliveRequest()
        request.id = lease.rawValue
        guard let bytes: Bytes = try? request.serializedBytes(),
          (try? await stream.send(bytes)) != nil
        else { return }
      }
      guard (try? await Task.sleep(for: Self.tick)) != nil else { return }
    }
  }

  /// Waits until a renewal response is overdue and returns true, or returns false if the task is cancelled.
  private func waitForDelay() async -> Bool {
    while !state.withLock({ $0.schedule.isOverdue(at: .now) }) {
      guard (try? await Task.sleep(for: Self.tick)) != nil else { return false }
    }
    return true
  }

  private func receive(from stream: ClientStream, _ slot: EndpointSlot) async {
    do throws(CallStatus) {
      while let bytes = try await stream.receive() {
        guard let response = try? Etcdserverpb_LeaseKeepAliveResponse(serializedBytes: bytes) else {
          return
        }
        slot.reportSuccess()
        accept(LeaseRenewal(response))
      }
    } catch {
      // Get a new token for the next stream.
      if tokens.canRetry(after: KeelsonError(error, endpoint: "")) { await tokens.discard() }
    }
  }

  private func accept(_ renewal: LeaseRenewal) {
    let isAlive = renewal.ttlSeconds > 0
    let mailboxes = state.withLock { state in
      isAlive
        ? state.schedule.renew(renewal.lease, seconds: renewal.ttlSeconds)
        : state.schedule.remove(renewal.lease)
    }
    for mailbox in mailboxes {
      if isAlive { mailbox.put(renewal) } else { mailbox.end(.leaseNotFound) }
    }
  }
}
