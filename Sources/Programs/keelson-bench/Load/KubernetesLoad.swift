internal import NIOCore

/// A closed-loop load on the Kubernetes API over several connections.
///
/// Confined to the event loop unless noted.
final class KubernetesLoad: @unchecked Sendable {
  private let connections: [KubernetesConnection]
  private let loop: any EventLoop
  private let status: Int
  /// The minimum size of a response body.
  private let leastBytes: Int
  /// Returns the next request; nil when the load is finished.
  private let next: () -> KubernetesRequest?
  private var inFlight = 0
  private var isStopped = false
  private var fault: String?
  private let done: EventLoopPromise<Void>
  private(set) var responses = 0

  init(
    _ connections: [KubernetesConnection], on loop: any EventLoop, status: Int = 200,
    leastBytes: Int = 0,
    _ next: @escaping () -> KubernetesRequest?
  ) {
    self.connections = connections
    self.loop = loop
    self.status = status
    self.leastBytes = leastBytes
    self.next = next
    done = loop.makePromise()
  }

  /// Starts sending on all connections. Callable from any thread.
  func start() { loop.execute { for connection in self.connections { self.sendNext(connection) } } }

  /// Stops sending, and waits for the last response. Callable from any thread.
  func stop() async throws {
    loop.execute { self.isStopped = true }
    try await wait()
  }

  /// Waits until all requests have completed. Callable from any thread.
  /// - Throws: if a response was not as expected.
  func wait() async throws { try await done.futureResult.get() }

  /// Returns the number of responses so far. Callable from any thread.
  func count() async throws -> Int { try await loop.submit { self.responses }.get() }

  private func sendNext(_ connection: KubernetesConnection) {
    guard !isStopped, fault == nil, let request = next() else {
      guard inFlight == 0 else { return }
      if let fault { done.fail(BenchError(fault)) } else { done.succeed() }
      return
    }
    inFlight += 1
    connection.send(request) { response in
      self.inFlight -= 1
      let response = response ?? KubernetesResponse()
      if response.status != self.status {
        self.fault = "the Kubernetes API returned \(response.status), not \(self.status)"
      } else if response.byteCount < self.leastBytes {
        self.fault = "the Kubernetes API returned \(response.byteCount) bytes, which is too little"
      } else {
        self.responses += 1
      }
      self.sendNext(connection)
    }
  }
}
