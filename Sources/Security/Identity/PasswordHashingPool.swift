internal import Dispatch
internal import Glibc
public import KeelsonAccess
internal import KeelsonPrimitives
internal import Synchronization

/// The fairness key of a hashing request. Requests are served round-robin by address, and within an address by user.
public struct LoginSource: Hashable, Sendable {
  /// An IPv4 address, or the /64 prefix of an IPv6 address, because one client can use all addresses in its prefix.
  let network: Bytes
  let user: AccessName

  /// - Parameter remoteAddress: `1.2.3.4:50312` or `[2001:db8::1]:50312`. All other forms share one queue.
  public init(remoteAddress: String, user: AccessName) {
    self.user = user
    let host = remoteAddress.utf8.lastIndex(of: UInt8(ascii: ":")).map { remoteAddress[..<$0] }
    let name = String((host ?? "").drop { $0 == "[" }.prefix { $0 != "]" && $0 != "%" })
    var address = in6_addr()
    guard unsafe inet_pton(AF_INET6, name, &address) == 1 else {
      network = Bytes(name.utf8)
      return
    }
    let bytes = unsafe withUnsafeBytes(of: address) { unsafe Bytes($0) }
    let isMapped = bytes.starts(with: Bytes(repeating: 0, count: 10) + [0xFF, 0xFF])
    network =
      isMapped
      ? Bytes(bytes[12...].map(String.init).joined(separator: ".").utf8) : Bytes(bytes[..<8])
  }
}

/// A few threads that hash passwords, so that no event loop does.
///
/// Fair queuing by address and by user means that a brute-force attack mostly delays itself. When the queue is full,
/// the newest request of the address with the longest queue is rejected.
final class PasswordHashingPool: Sendable {
  private struct Work: Sendable {
    var body: @Sendable () -> Void
    var refuse: @Sendable () -> Void
  }

  /// The queue of one address.
  private struct Lane {
    var count = 0
    var works: [AccessName: [Work]] = [:]
    /// The users with queued work, in round-robin order.
    var roundRobin: [AccessName] = []

    mutating func append(_ work: Work, for user: AccessName) {
      if works[user] == nil { roundRobin.append(user) }
      works[user, default: []].append(work)
      count += 1
    }

    mutating func removeFirst() -> Work? {
      guard !roundRobin.isEmpty else { return nil }
      let user = roundRobin.removeFirst()
      guard let work = works[user]?.removeFirst() else { return nil }
      count -= 1
      if works[user]?.isEmpty == true { works[user] = nil } else { roundRobin.append(user) }
      return work
    }

    /// Removes the newest work item of the user with the longest queue.
    mutating func removeLast() -> Work? {
      guard let user = roundRobin.max(by: { length(of: $0) < length(of: $1) }),
        let work = works[user]?.popLast()
      else { return nil }
      count -= 1
      if works[user]?.isEmpty == true {
        works[user] = nil
        roundRobin.removeAll { $0 == user }
      }
      return work
    }

    private func length(of user: AccessName) -> Int { works[user]?.count ?? 0 }
  }

  private struct State {
    var lanes: [Bytes: Lane] = [:]
    /// The addresses with queued work, in round-robin order.
    var roundRobin: [Bytes] = []
    var count = 0
    var busyThreads = 0
  }

  private let state = Mutex(State())
  private let queue = DispatchQueue(label: "keelson.hashing", attributes: .concurrent)
  private let threads: Int
  private let maxCount: Int

  init(threads: Int, maxCount: Int = IdentityLimits.queuedHashes) {
    self.threads = threads
    self.maxCount = maxCount
  }

  /// Queues `body` to run on a pool thread. If it is shed because the queue is full, `refuse` runs instead, on any
  /// thread.
  func run(
    for source: LoginSource, _ body: @escaping @Sendable () -> Void,
    refuse: @escaping @Sendable () -> Void
  ) {
    let (refused, needsThread) = state.withLock { state -> (Work?, Bool) in
      if state.lanes[source.network] == nil { state.roundRobin.append(source.network) }
      state.lanes[source.network, default: Lane()].append(
        Work(body: body, refuse: refuse), for: source.user)
      state.count += 1
      let refused = state.count > maxCount ? Self.removeLast(&state) : nil
      let needsThread = state.busyThreads < threads
      if needsThread { state.busyThreads += 1 }
      return (refused, needsThread)
    }
    if needsThread { queue.async { [self] in work() } }
    refused?.refuse()
  }

  private static func removeLast(_ state: inout State) -> Work? {
    let longest = state.roundRobin.max {
      state.lanes[$0]?.count ?? 0 < state.lanes[$1]?.count ?? 0
    }
    guard let longest, let work = state.lanes[longest]?.removeLast() else { return nil }
    state.count -= 1
    if state.lanes[longest]?.count == 0 {
      state.lanes[longest] = nil
      state.roundRobin.removeAll { $0 == longest }
    }
    return work
  }

  private func work() {
    while let work = next() { work.body() }
  }

  private func next() -> Work? {
    state.withLock { state in
      guard !state.roundRobin.isEmpty else {
        state.busyThreads -= 1
        return nil
      }
      let network = state.roundRobin.removeFirst()
      let work = state.lanes[network]?.removeFirst()
      state.count -= 1
      if state.lanes[network]?.count == 0 {
        state.lanes[network] = nil
      } else {
        state.roundRobin.append(network)
      }
      return work
    }
  }
}
