internal import KeelsonHTTPTransport
internal import KeelsonPrimitives
internal import NIOCore

/// How a load sends its requests.
enum Pace: Sendable, Hashable {
  /// Closed loop: each response triggers the client's next request.
  case closed
  /// Open loop: requests are sent at a fixed rate, and latency counts from when each was due.
  case open(perSecond: Int)
}

/// A load on one server: clients that share connections, each with one call in flight.
///
/// Everything runs on one event loop, so a response costs no lock and no thread hop. A failed call is not retried and
/// stops its client, so that an overloaded server is not hammered and the error stays visible.
final class LoadRun: @unchecked Sendable {
  /// The results since the last `take()`.
  struct Counts: Sendable {
    var responses = 0
    var latencies = Histogram()
  }

  private let loop: any EventLoop
  private let connections: [ClientConnection]
  private let traffic: any Traffic
  private let pace: Pace
  private let clients: Int
  /// The streaming method, if each client uses its own stream instead of unary calls.
  private let streamMethod: String?
  private var streams: [ClientCallbackStream] = []
  private var dueTimes: [NIODeadline]
  private var counts = Counts()
  private var errors = 0
  private var wrong = 0
  private var firstError: CallStatus?
  private var inFlight = 0
  private var isRunning = false
  private var remaining = Int.max
  // The clients without a call in flight, in an open-loop load.
  private var idleClients: [Int] = []
  private var startedAt = NIODeadline.uptimeNanoseconds(0)
  private var issued = 0
  private var ticker: RepeatedTask?

  /// The interval at which an open loop sends due requests.
  private static let tick = TimeAmount.milliseconds(1)

  /// Prepares a load without sending anything.
  init(
    connections: [ClientConnection], loop: any EventLoop, clients: Int, pace: Pace = .closed,
    streamMethod: String? = nil, traffic: any Traffic
  ) {
    self.connections = connections
    self.loop = loop
    self.clients = clients
    self.pace = pace
    self.streamMethod = streamMethod
    self.traffic = traffic
    dueTimes = [NIODeadline](repeating: .now(), count: clients)
  }

  /// Starts sending, up to `requests` in total.
  func start(requests: Int = .max) async throws {
    try await onLoop {
      self.isRunning = true
      self.remaining = requests
      self.openStreams()
      switch self.pace {
      case .closed:
        for client in 0..<self.clients { self.sendNext(client) }
      case .open:
        self.idleClients = Array(0..<self.clients)
        self.startedAt = .now()
        self.issued = 0
        self.ticker = self.loop.scheduleRepeatedTask(initialDelay: .zero, delay: Self.tick) { _ in
          self.sendDue()
        }
      }
    }
  }

  /// Returns and resets the counts.
  func take() async throws -> Counts {
    try await onLoop {
      defer { self.counts = Counts() }
      return self.counts
    }
  }

  /// Stops sending, and waits for the calls in flight.
  /// - Throws: `BenchError` if a call failed, got a wrong response, or timed out.
  func stop(seconds: Double = 20) async throws {
    try await onLoop {
      self.isRunning = false
      self.ticker?.cancel()
      self.ticker = nil
    }
    try await drain(seconds: seconds)
    try await onLoop {
      for stream in self.streams { stream.cancel() }
      self.streams = []
    }
  }

  /// Waits until all requests of `start(requests:)` have completed.
  func drain(seconds: Double) async throws {
    let deadline = NIODeadline.now() + .milliseconds(Int64(seconds * 1000))
    while try await onLoop({ self.inFlight }) > 0 {
      guard NIODeadline.now() < deadline else { throw BenchError("requests get no response") }
      try await Task.sleep(for: .milliseconds(2))
    }
    try await check()
  }

  /// Returns the number of successful writes so far.
  func writes() async throws -> Int { try await onLoop { self.traffic.writes } }

  /// Stops sending, without waiting for the calls in flight.
  func abandon() async {
    try? await onLoop {
      self.isRunning = false
      self.ticker?.cancel()
      for stream in self.streams { stream.cancel() }
    }
  }

  /// Throws `BenchError` if a call failed or got a wrong response.
  func check() async throws {
    let (errors, wrong, first) = try await onLoop { (self.errors, self.wrong, self.firstError) }
    guard errors == 0, wrong == 0 else {
      throw BenchError("\(errors) errors, \(wrong) wrong responses. \(first?.description ?? "")")
    }
  }

  private func onLoop<Result: Sendable>(
    _ body: @escaping @Sendable () -> Result
  ) async throws -> Result {
    try await loop.submit(body).get()
  }

  private func sendNext(_ client: Int) {
    guard isRunning, remaining > 0 else { return }
    remaining -= 1
    send(client, due: .now())
  }

  private func sendDue() {
    guard isRunning, case .open(let rate) = pace else { return }
    let elapsed = (NIODeadline.now() - startedAt).nanoseconds
    let due = Int(elapsed / 1_000 * Int64(rate) / 1_000_000)
    while issued <= due, let client = idleClients.popLast() {
      let offset = Int64(issued) * 1_000_000_000 / Int64(rate)
      issued += 1
      send(client, due: startedAt + .nanoseconds(offset))
    }
  }

  private func openStreams() {
    guard let streamMethod, streams.isEmpty else { return }
    streams = (0..<clients).map { client in
      connections[client % connections.count].openStream(streamMethod) { message in
        self.finish(client, .success(message))
      } onEnd: { status in
        if self.isRunning { self.finish(client, .failure(status)) }
      }
    }
  }

  private func send(_ client: Int, due: NIODeadline) {
    let (method, message) = traffic.request(client)
    inFlight += 1
    dueTimes[client] = due
    if streamMethod != nil {
      streams[client].send(message)
    } else {
      connections[client % connections.count].call(method, message: message) { result in
        self.finish(client, result)
      }
    }
  }

  private func finish(_ client: Int, _ result: Result<Bytes, CallStatus>) {
    inFlight -= 1
    switch result {
    case .success(let response):
      if traffic.isCorrect(response, client) {
        counts.responses += 1
        counts.latencies.add((NIODeadline.now() - dueTimes[client]).nanoseconds)
      } else {
        wrong += 1
      }
      if pace == .closed { sendNext(client) } else { idleClients.append(client) }
    case .failure(let status):
      errors += 1
      if firstError == nil { firstError = status }
    }
  }
}
