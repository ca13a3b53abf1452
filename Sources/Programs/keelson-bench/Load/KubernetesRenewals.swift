internal import KeelsonPrimitives
internal import NIOCore

/// Simulates kubelets that renew their Leases: each updates the last returned object with a new `renewTime`.
final class KubernetesRenewals: @unchecked Sendable {
  /// A simulated node with its own connection. Confined to the event loop.
  private final class Node {
    let connection: KubernetesConnection
    let path: String
    /// The Lease as the server last returned it.
    var lease: Bytes = []

    init(_ connection: KubernetesConnection, _ path: String) {
      self.connection = connection
      self.path = path
    }
  }

  private let nodes: [Node]
  private var left: Int
  private var inFlight = 0
  private let done: EventLoopPromise<Void>

  private init(_ count: Int, _ nodes: [Node], on loop: any EventLoop) {
    left = count
    self.nodes = nodes
    done = loop.makePromise()
  }

  /// Performs `count` renewals in total, on all connections concurrently.
  static func run(
    _ count: Int, _ connections: [KubernetesConnection], on loop: any EventLoop
  ) async throws {
    let nodes = connections.enumerated().map { Node($1, KubernetesObjects.lease(of: $0)) }
    let renewals = KubernetesRenewals(count, nodes, on: loop)
    loop.execute {
      for node in renewals.nodes {
        node.connection.onPiece = { node.lease += $0 }
        renewals.send(KubernetesRequest("GET", node.path), for: node)
      }
    }
    try await renewals.done.futureResult.get()
  }

  private func send(_ request: KubernetesRequest, for node: Node) {
    inFlight += 1
    node.lease = []
    node.connection.send(request) { response in
      self.inFlight -= 1
      if response?.status == 200 {
        self.renew(node)
      } else {
        self.done.fail(BenchError("a lease is not renewed: \(response?.status ?? 0)"))
      }
    }
  }

  private func renew(_ node: Node) {
    guard left > 0 else {
      if inFlight == 0 { done.succeed() }
      return
    }
    left -= 1
    let name = Bytes(#""renewTime":""#.utf8)
    guard let place = node.lease.firstRange(of: name)?.upperBound else {
      return done.fail(BenchError("a lease has no time"))
    }
    // Replace the six fractional digits after `2026-01-01T00:00:00.`
    let digits = Bytes(String(100_000 + left % 900_000).utf8)
    node.lease.replaceSubrange(place + 20..<place + 26, with: digits)
    let body = String(decoding: node.lease, as: UTF8.self)
    send(KubernetesRequest("PUT", node.path, body: body), for: node)
  }
}
