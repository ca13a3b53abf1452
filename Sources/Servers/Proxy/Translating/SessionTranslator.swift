internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonHTTPServer
internal import KeelsonHTTPTransport
internal import KeelsonPrimitives

/// Serves a client's WebSocket from a kubelet that speaks only SPDY, as those before 1.36 do.
///
/// It does no I/O. For port forwarding, the client sends SPDY itself, within its messages.
struct SessionTranslator {
  /// What a route to such a kubelet asks for.
  enum Session {
    case command(options: Value)
    case portForward
  }

  enum Phase {
    /// The kubelet has not accepted the session yet, so an error can still be an HTTP response.
    case opening
    case open
    /// The client has yet to confirm the end. If the socket were closed now, its next ping would
    /// reset the connection, and discard the output that it has not read.
    case closing
    case closed
  }

  private(set) var phase = Phase.opening
  /// The response that accepts the client's handshake.
  let responseHeaders: Headers

  private let kubeletProtocol: ByteString
  /// Nil for port forwarding.
  private var command: RemoteCommand?
  private var frames = WebSocketFrames()
  private var toClient: Bytes = []
  private var toKubelet: Bytes = []
  /// Whether the kubelet has sent anything since the client's last ping.
  private var hasHeardKubelet = false

  private static let versionHeader = "x-stream-protocol-version"

  /// Returns nil if the request needs no translation.
  init?(_ session: Session, requestHeaders: Headers) {
    let clientProtocol: ByteString
    switch session {
    case .command(let options):
      clientProtocol = "v5.channel.k8s.io"
      kubeletProtocol = "v4.channel.k8s.io"
      command = RemoteCommand(options)
    case .portForward:
      clientProtocol = "SPDY/3.1+portforward.k8s.io"
      kubeletProtocol = "portforward.k8s.io"
    }
    guard let socket = WebSocket(requestHeaders), socket.protocols.contains(clientProtocol),
      let headers = socket.responseHeaders(protocol: clientProtocol)
    else { return nil }
    responseHeaders = headers
  }

  /// Replaces the client's handshake in the headers for the kubelet.
  func kubeletHeaders(from forwarded: Headers) -> Headers {
    var headers: Headers = [("upgrade", "SPDY/3.1"), (Self.versionHeader, kubeletProtocol)]
    for (name, value) in forwarded.fields
    where name != "upgrade" && name != Self.versionHeader && !name.hasPrefix("sec-websocket-") {
      headers.append(name, value)
    }
    return headers
  }

  /// Returns the bytes that are ready to be sent.
  mutating func takeOutput() -> (toClient: Bytes, toKubelet: Bytes) {
    toKubelet += command?.takeKubeletOutput() ?? []
    return (exchange(&toClient, with: []), exchange(&toKubelet, with: []))
  }

  // MARK: From the kubelet

  mutating func kubeletDidSwitch(_ headers: Headers) throws(APIError) {
    guard headers.first(named: Self.versionHeader) == kubeletProtocol else {
      throw .badGateway("the kubelet did not accept the protocol \(kubeletProtocol)")
    }
    if command == nil { phase = .open }
  }

  mutating func receive(fromKubelet bytes: Bytes) throws(APIError) {
    guard phase == .opening || phase == .open else { return }
    hasHeardKubelet = true
    if command == nil {
      toClient += WebSocketFrames.encoded(.binary, bytes)
      return
    }
    command?.receive(fromKubelet: bytes)
    try advanceCommand()
  }

  mutating func kubeletDidClose() throws(APIError) {
    guard phase == .opening || phase == .open else { return }
    if command == nil { return sendClose(then: .closing) }
    command?.end()
    try advanceCommand()
  }

  private mutating func advanceCommand() throws(APIError) {
    if command?.isOpen == true { phase = .open }
    for message in command?.takeClientMessages() ?? [] {
      toClient += WebSocketFrames.encoded(.binary, message)
    }
    guard command?.hasEnded == true else { return }
    guard phase == .open else {
      throw .badGateway("the kubelet did not open the streams of the session")
    }
    sendClose(then: .closing)
  }

  // MARK: From the client

  /// - Parameter isReading: whether the client takes its output.
  mutating func receive(fromClient bytes: Bytes, isReading: Bool) {
    guard let events = try? frames.read(bytes) else {
      return sendClose(code: 1002, then: .closed)
    }
    for event in events {
      switch event {
      case .close: return sendClose(then: .closed)
      case _ where phase != .open: continue
      case .data(let part) where command == nil: toKubelet += part
      case .data(let part): command?.receive(partOfMessage: part)
      case .endOfMessage: command?.endMessage()
      case .ping(let payload): answer(ping: payload, isReading: isReading)
      }
    }
  }

  private mutating func answer(ping payload: Bytes, isReading: Bool) {
    let hasOutput = exchange(&hasHeardKubelet, with: false)
    // This bounds the pongs for a client that does not read, but a slow one still gets some.
    if isReading || hasOutput { toClient += WebSocketFrames.encoded(.pong, payload) }
    // A runtime that has closed its socket would answer a ping with a reset, and lose its last output.
    if isReading, !hasOutput { command?.ping() }
  }

  private mutating func sendClose(code: Int = 1000, then next: Phase) {
    if phase == .open { toClient += WebSocketFrames.encoded(.close, bigEndian(code, byteCount: 2)) }
    phase = next
  }
}
