internal import Primitives

/// Generates a load's requests, and validates the responses. Confined to the load's event loop.
protocol Traffic: AnyObject {
  /// Returns the next request of a client. Each client has one call in flight.
  func request(_ client: Int) -> (method: String, message: Bytes)
  /// Returns whether the response to the client's last request is correct.
  func isCorrect(_ response: Bytes, _ client: Int) -> Bool
  /// The number of successful writes, by which the store's revision must have grown.
  var writes: Int { get }
}

/// Puts of a key space's keys in random order.
final class PutTraffic: Traffic {
  private let keys: KeySpace
  private let template: Bytes
  private var order = KeyOrder()
  private(set) var writes = 0

  init(_ keys: KeySpace) {
    self.keys = keys
    template = keys.putTemplate
  }

  func request(_ client: Int) -> (method: String, message: Bytes) {
    (Methods.put, keys.put(order.next(below: keys.count), template: template))
  }

  func isCorrect(_ response: Bytes, _ client: Int) -> Bool {
    guard Responses.revision(response) != nil else { return false }
    writes += 1
    return true
  }
}

/// Puts each key of a key space once, starting at a given number. The caller limits the number of requests.
final class FillTraffic: Traffic {
  private let keys: KeySpace
  private let template: Bytes
  private var next: Int
  private(set) var writes = 0

  init(_ keys: KeySpace, from first: Int) {
    self.keys = keys
    next = first
    template = keys.putTemplate
  }

  func request(_ client: Int) -> (method: String, message: Bytes) {
    defer { next += 1 }
    return (Methods.put, keys.put(next % keys.count, template: template))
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

  private let method: String
  private let pairs: [Pair]
  private var order = KeyOrder()
  private var requested: [Int]
  let writes = 0

  init(_ pairs: [Pair], method: String = Methods.range, clients: Int) {
    self.pairs = pairs
    self.method = method
    requested = [Int](repeating: 0, count: clients)
  }

  func request(_ client: Int) -> (method: String, message: Bytes) {
    let number = order.next(below: pairs.count)
    requested[client] = number
    return (method, pairs[number].request)
  }

  func isCorrect(_ response: Bytes, _ client: Int) -> Bool {
    response == pairs[requested[client]].response
  }
}
