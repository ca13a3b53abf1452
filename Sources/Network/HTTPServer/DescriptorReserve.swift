internal import Glibc
internal import NIOCore
internal import Synchronization

/// Reserves file descriptors for files by rejecting the connections that would use them. A server that cannot open its
/// next log segment would have to exit.
///
/// The kernel assigns the lowest free descriptor, so a connection's own descriptor shows how many are in use.
final class DescriptorReserve: Sendable {
  /// The lowest descriptor that connections may not use.
  private let end: Int
  private let nextNotice = Atomic<UInt64>(0)
  private static let noticeInterval = TimeAmount.seconds(10)

  /// - Parameter count: the number of reserved descriptors. It is scaled down if the process limit is below 1,024.
  init(_ count: Int) {
    var limit = rlimit()
    guard unsafe getrlimit(__rlimit_resource_t(RLIMIT_NOFILE.rawValue), &limit) == 0 else {
      end = .max
      return
    }
    let all = Int(clamping: limit.rlim_cur)
    end = all - min(count, all / 1_024 * count + all % 1_024 * count / 1_024)
  }

  /// Returns whether the connection's descriptor is below the reserve.
  func hasRoom(for channel: any Channel) -> Bool {
    let number = try? channel.pipeline.syncOperations.withUnsafeTransportIfAvailable(
      of: NIOBSDSocket.Handle.self
    ) { $0 }
    guard let number = number ?? nil else { return true }
    return Int(number) < end
  }

  /// Returns the log message for a rejected connection, or nil if one was logged recently.
  func notice() -> String? {
    let now = NIODeadline.now()
    let due = nextNotice.load(ordering: .relaxed)
    let next = (now + Self.noticeInterval).uptimeNanoseconds
    guard now.uptimeNanoseconds >= due,
      nextNotice.compareExchange(expected: due, desired: next, ordering: .relaxed).exchanged
    else { return nil }
    return "connections are refused: \(end) descriptors are in use, and the rest is kept for"
      + " files; raise the limit (ulimit -n, LimitNOFILE)"
  }
}
