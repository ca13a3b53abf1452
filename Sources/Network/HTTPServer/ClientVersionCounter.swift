internal import KeelsonPrimitives
public import Synchronization

/// Counts the calls with one value of the `client-api-version` metadata.
public final class ClientVersionCounter: Sendable {
  public let unary = Atomic<Int>(0)
  public let streams = Atomic<Int>(0)

  init() {}

  func count(isUnary: Bool) {
    if isUnary {
      unary.add(1, ordering: .relaxed)
    } else {
      streams.add(1, ordering: .relaxed)
    }
  }
}

/// The call counters by client API version. Clients control the value, so versions beyond a limit share one counter.
final class ClientVersions: Sendable {
  /// The label for clients that send no version.
  static let unknown = "unknown"

  private static let other: ByteString = "other"
  private static let versionsMax = 32
  private static let lengthMax = 32

  private let byVersion = Mutex<[ByteString: ClientVersionCounter]>([:])

  var all: [ByteString: ClientVersionCounter] { byVersion.withLock { $0 } }

  func calls(of version: ByteString) -> ClientVersionCounter {
    byVersion.withLock { known in
      if let calls = known[version] { return calls }
      let isOdd = known.count >= Self.versionsMax || version.utf8.count > Self.lengthMax
      let name = isOdd ? Self.other : version
      let calls = known[name] ?? ClientVersionCounter()
      known[name] = calls
      return calls
    }
  }
}
