internal import KeelsonHTTPTransport
internal import KeelsonPrimitives

/// Generates a load's requests, and validates the responses. Confined to the load's event loop.
protocol Traffic: AnyObject {
  /// Returns the next request of a client. Each client has one call in flight.
  func request(_ client: Int) -> (method: String, message: Bytes)
  /// Returns whether the response to the client's last request is correct.
  func isCorrect(_ response: Bytes, _ client: Int) -> Bool
  /// The number of successful writes, by which the store's revision must have grown.
  var writes: Int { get }
}

/// Puts of a key space's keys.
final class PutTraffic: Traffic {
  private let keys: KeySpace
  private let template: Bytes
  private let isSequential: Bool
  private var order = KeyOrder()
  private var sent = 0
  private(set) var writes = 0

  /// - Parameter isSequential: whether to put the keys in their order, instead of at random.
  init(_ keys: KeySpace, isSequential: Bool = false) {
    self.keys = keys
    self.isSequential = isSequential
    template = keys.putTemplate
  }

  func request(_ client: Int) -> (method: String, message: Bytes) {
    let number = isSequential ? sent % keys.count : order.next(below: keys.count)
    sent += 1
    return (Methods.put, keys.put(number, template: template))
  }

  func isCorrect(_ response: Bytes, _ client: Int) -> Bool {
    guard Responses.revision(response) != nil else { return false }
    writes += 1
    return true
  }
}

/// Reads chosen at random from a list, each with a fixed expected response. There must be no concurrent writes.
final class ReadTraffic: Traffic {
  /// A request and its expected response.
  typealias Pair = (request: Bytes, response: Bytes)

  private let pairs: [Pair]
  private var order = KeyOrder()
  private var requested: [Int]
  let writes = 0

  init(_ pairs: [Pair], clients: Int) {
    self.pairs = pairs
    requested = [Int](repeating: 0, count: clients)
  }

  func request(_ client: Int) -> (method: String, message: Bytes) {
    let number = order.next(below: pairs.count)
    requested[client] = number
    return (Methods.range, pairs[number].request)
  }

  func isCorrect(_ response: Bytes, _ client: Int) -> Bool {
    response == pairs[requested[client]].response
  }
}

/// kube-apiserver's writes, which create each key once and then update it. Each client has its own keys, so the
/// transactions never conflict.
final class UpdateTraffic: Traffic {
  private struct Client {
    /// The key of the request in flight.
    var index = 0
    /// The mod revisions of the client's keys; 0 if a key does not exist.
    var revisions: [Int64]
  }

  private let value = KeySpace(count: 1, valueBytes: 1_024).value
  private var clients: [Client]
  private(set) var writes = 0

  init(clients: Int, keys: Int) {
    let revisions = [Int64](repeating: 0, count: max(1, keys / clients))
    self.clients = [Client](repeating: Client(revisions: revisions), count: clients)
  }

  func request(_ client: Int) -> (method: String, message: Bytes) {
    let index = (clients[client].index + 1) % clients[client].revisions.count
    clients[client].index = index
    let key = Bytes("/registry/drive/\(client)/\(index)".utf8)
    return (Methods.transaction, Requests.write(key, value, at: clients[client].revisions[index]))
  }

  func isCorrect(_ response: Bytes, _ client: Int) -> Bool {
    let hasSucceeded = Responses.number(2, response) == 1
    guard hasSucceeded, let revision = Responses.revision(response) else { return false }
    clients[client].revisions[clients[client].index] = revision
    writes += 1
    return true
  }
}

/// Renewals of one lease for each client.
final class RenewalTraffic: Traffic {
  private let renewals: [Bytes]
  let writes = 0

  private init(_ renewals: [Bytes]) { self.renewals = renewals }

  /// Grants a lease for each client.
  static func granted(
    on connection: ClientConnection, clients: Int
  ) async throws -> RenewalTraffic {
    var renewals: [Bytes] = []
    for _ in 0..<clients {
      let response = try await connection.unary(
        Methods.leaseGrant, message: Requests.leaseGrant(seconds: 600))
      guard let lease = Responses.number(2, response) else {
        throw BenchError("no lease was granted")
      }
      renewals.append(Requests.leaseKeepAlive(lease))
    }
    return RenewalTraffic(renewals)
  }

  func request(_ client: Int) -> (method: String, message: Bytes) {
    (Methods.leaseKeepAlive, renewals[client])
  }

  /// The response for an expired lease has no TTL.
  func isCorrect(_ response: Bytes, _ client: Int) -> Bool { Responses.number(3, response) == 600 }
}
