internal import NIOCore

/// Watches on Secrets that count their events, each on its own connection.
final class KubernetesWatchGroup: @unchecked Sendable {
  private let connections: [KubernetesConnection]
  private let loop: any EventLoop
  /// The total events received by all watches. Confined to the event loop.
  private var events = 0
  /// Whether the server has rejected or closed a watch. Confined to the event loop.
  private var hasEnded = false

  private init(_ connections: [KubernetesConnection], on loop: any EventLoop) {
    self.connections = connections
    self.loop = loop
  }

  /// Starts the watches, and waits until all are established.
  static func start(
    _ connections: [KubernetesConnection], on loop: any EventLoop
  ) async throws -> KubernetesWatchGroup {
    let watchGroup = KubernetesWatchGroup(connections, on: loop)
    try await loop.submit {
      for watch in connections {
        // Each event is a line.
        watch.onPiece = { watchGroup.events += $0.count { $0 == UInt8(ascii: "\n") } }
        watch.send(KubernetesObjects.secretWatch) { _ in watchGroup.hasEnded = true }
      }
    }.get()
    try await watchGroup.wait(seconds: 120) { connections.allSatisfy(\.isResponding) }
    return watchGroup
  }

  /// Creates `count` Secrets, each after all watches have received the previous event.
  /// - Parameter first: the number in the first Secret's name.
  func tell(of count: Int, from first: Int, by writer: KubernetesConnection) async throws {
    let before = try await loop.submit { self.events }.get()
    for number in 0..<count {
      let response = try await writer.call(KubernetesObjects.secret(first + number))
      guard response.status == 201 else {
        throw BenchError("a Secret is refused: \(response.status)")
      }
      let expected = before + (number + 1) * connections.count
      try await wait(seconds: 20) { self.events >= expected }
    }
  }

  private func wait(
    seconds: Double, _ condition: @escaping @Sendable () -> Bool
  ) async throws {
    let deadline = ProcessClock.now + seconds
    while try await !loop.submit(condition).get() {
      // Distinguish the two failures: a client can restart a closed watch, but cannot detect an event missing from an
      // open one.
      if try await loop.submit({ self.hasEnded }).get() {
        throw BenchError("the server has ended a watch")
      }
      guard ProcessClock.now < deadline else {
        throw BenchError("an open watch has not received an event within \(Int(seconds)) s")
      }
      try await Task.sleep(for: .milliseconds(1))
    }
  }
}
