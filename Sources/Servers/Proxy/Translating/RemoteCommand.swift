internal import KeelsonDocuments
internal import KeelsonPrimitives

/// Translates the messages of `v5.channel.k8s.io` to the SPDY streams of `v4.channel.k8s.io`, and back.
///
/// A message begins with the number of its channel. The last one holds the command's status.
struct RemoteCommand {
  enum Channel: UInt8, CaseIterable {
    case stdin, stdout, stderr, error, resize

    /// A client's streams have odd numbers.
    var stream: Int { 2 * Int(rawValue) + 1 }
  }

  private let channels: [Channel]
  private var frames = SPDYFrames()
  /// The streams that the kubelet has yet to accept. Until then, it would drop their data.
  private var unanswered: Set<Int>
  private var closedInputs: Set<Channel> = []
  /// The first two bytes of the client's current message.
  private var messageStart: Bytes = []
  private var status: Bytes = []

  private var toKubelet: Bytes = []
  private var toClient: [Bytes] = []
  private(set) var hasEnded = false

  /// The channel on which a client announces the end of another one.
  private static let closeSignal: UInt8 = 255
  private static let statusBytesMax = 65_536

  /// - Parameter options: the `PodExecOptions` or `PodAttachOptions`.
  init(_ options: Value) {
    let hasTerminal = options["tty"] == true
    channels = Channel.allCases.filter { channel in
      switch channel {
      case .stdin: options["stdin"] == true
      case .stdout: options["stdout"] == true
      case .stderr: options["stderr"] == true && !hasTerminal
      case .error: true
      case .resize: hasTerminal
      }
    }
    unanswered = Set(channels.map(\.stream))
    for channel in channels {
      toKubelet += frames.opening(stream: channel.stream, headers: [("streamtype", "\(channel)")])
    }
    // An empty message tells the client that the session has begun.
    toClient = channels.filter { $0 != .stdin }.prefix(1).map { [$0.rawValue] }
  }

  var isOpen: Bool { unanswered.isEmpty }

  mutating func takeKubeletOutput() -> Bytes { exchange(&toKubelet, with: []) }

  mutating func takeClientMessages() -> [Bytes] { isOpen ? exchange(&toClient, with: []) : [] }

  // MARK: From the client

  mutating func receive(partOfMessage bytes: Bytes) {
    let payload = bytes.dropFirst(messageStart.isEmpty ? 1 : 0)
    messageStart += bytes.prefix(2 - messageStart.count)
    guard let channel = input(numbered: messageStart.first), !payload.isEmpty else { return }
    toKubelet += SPDYFrames.data(Bytes(payload), on: channel.stream)
  }

  mutating func endMessage() {
    let start = exchange(&messageStart, with: [])
    guard start.first == Self.closeSignal, let channel = input(numbered: start.last) else { return }
    closedInputs.insert(channel)
    toKubelet += SPDYFrames.data([], on: channel.stream, isLast: true)
  }

  /// Keeps the container runtime from ending a session that is only idle.
  mutating func ping() { toKubelet += SPDYFrames.ping(id: 1) }

  private func input(numbered number: UInt8?) -> Channel? {
    channels.first {
      $0.rawValue == number && [.stdin, .resize].contains($0) && !closedInputs.contains($0)
    }
  }

  // MARK: From the kubelet

  mutating func receive(fromKubelet bytes: Bytes) {
    for event in frames.read(bytes) where !hasEnded {
      switch event {
      case .reply(let stream): unanswered.remove(stream)
      case .reset(let stream): if stream == Channel.error.stream || !isOpen { end() }
      // A server's pings have even numbers. The others are replies.
      case .ping(let id): if id.isMultiple(of: 2) { toKubelet += SPDYFrames.ping(id: id) }
      case .data where !isOpen: end()

      case .data(Channel.error.stream, let part, let endsFrame):
        status += part
        if status.count > Self.statusBytesMax {
          end()
        } else if endsFrame {
          toClient.append([Channel.error.rawValue] + status)
          hasEnded = true
        }
      case .data(let stream, let part, _):
        guard let channel = [Channel.stdout, .stderr].first(where: { $0.stream == stream }) else {
          continue
        }
        toClient.append([channel.rawValue] + part)
      }
    }
  }

  /// Ends a session that has no status. A client would take silence for the exit code 0.
  mutating func end() {
    if exchange(&hasEnded, with: true) { return }
    let failure = Value.object([
      "metadata": .emptyObject, "status": "Failure", "reason": "InternalError", "code": 500,
      "message":
        "the connection to the kubelet ended before the command's exit code arrived; its output may be incomplete",
    ])
    toClient.append([Channel.error.rawValue] + failure.json)
  }
}
