internal import NIOCore

/// Watches of Secrets that count what they are told, each on a connection of its own.
final class KubernetesFollowers: @unchecked Sendable {
  private let connections: [KubernetesConnection]
  private let loop: any EventLoop
  /// Events that have come, over all watches. Used on the event loop.
  private var events = 0
  /// Whether the server has refused or ended a watch. Used on the event loop.
  private var hasEnded = false

  private init(_ connections: [KubernetesConnection], on loop: any EventLoop) {
    self.connections = connections
    self.loop = loop
  }

  /// Begins the watches, and waits until all of them stand.
  static func start(
    _ connections: [KubernetesConnection], on loop: any EventLoop
  ) async throws -> KubernetesFollowers {
    let followers = KubernetesFollowers(connections, on: loop)
    try await loop.submit {
      for watch in connections {
        // Each event is a line.
        watch.onPiece = { followers.events += $0.count { $0 == UInt8(ascii: "\n") } }
        watch.send(KubernetesObjects.secretWatch) { _ in followers.hasEnded = true }
      }
    }.get()
    try await followers.wait(seconds: 120) { connections.allSatisfy(\.isAnswering) }
    return followers
  }

  /// Creates so many Secrets, each one when all watches have been told of the last.
  /// - Parameter first: the number of the first one.
  func tell(of count: Int, from first: Int, by writer: KubernetesConnection) async throws {
    let before = try await loop.submit { self.events }.get()
    for number in 0..<count {
      let answer = try await writer.ask(KubernetesObjects.secret(first + number))
      guard answer.status == 201 else { throw BenchError("a Secret is refused: \(answer.status)") }
      let expected = before + (number + 1) * connections.count
      try await wait(seconds: 20) { self.events >= expected }
    }
  }

  private func wait(
    seconds: Double, _ condition: @escaping @Sendable () -> Bool
  ) async throws {
    let deadline = ProcessClock.now + seconds
    while try await !loop.submit(condition).get() {
      // A client knows of a watch that has ended, and starts it again. It cannot know of an event that an open one lacks.
      if try await loop.submit({ self.hasEnded }).get() {
        throw BenchError("the server has ended a watch")
      }
      guard ProcessClock.now < deadline else {
        throw BenchError("an open watch has not been told within \(Int(seconds)) s")
      }
      try await Task.sleep(for: .milliseconds(1))
    }
  }
}
