internal import Glibc
internal import KeelsonPrimitives
internal import NIOCore

/// The client session's state for one call. Confined to the event loop.
final class ClientCall {
  let path: String
  let headers: Headers
  let deadline: NIODeadline?
  let onMessage: (Bytes) -> Void
  let onEnd: (CallStatus) -> Void
  /// Called with the number of bytes moved from `output` to the connection's buffer.
  let onSent: ((Int) -> Void)?

  /// Set for a plain HTTP request. Its body has no gRPC framing, and `onMessage` gets the response's in pieces.
  var plain: (method: String, onStatus: (Int) -> Void)?
  var streamID: Int32 = 0
  var output = SendQueue()
  var assembler: MessageAssembler
  var isHalfClosed = false
  var isDeferred = false
  var isEnded = false
  var isPaused = false
  var hasResponse = false
  var acceptsCompressed = false
  /// The number of bytes received while paused, and not yet credited to the stream's flow-control window.
  var unconsumed = 0
  /// The status from the server's trailers, or the error for a malformed response.
  var status: CallStatus?
  /// Whether the server may have started processing: request data was sent, and the stream was not refused.
  var isSent = false
  /// Whether the call may be retried on another server while its outcome is unknown.
  var isRepeatable = false
  /// The state of the connection whose count of open streams includes this call.
  var connectionState: ClientConnectionState?
  private(set) var startedAt = NIODeadline.distantPast
  /// How long to wait for a silent server before pinging it, and then for the ping's acknowledgement.
  private(set) var patience = TimeAmount.zero
  /// When to check next whether the server is still alive.
  var nextCheck = NIODeadline.distantFuture

  /// The maximum wait for a silent server before pinging it, regardless of the call's deadline.
  private static let maxProbeDelay = TimeAmount.seconds(2)

  init(
    path: String, headers: Headers, deadline: NIODeadline?, maxMessageBytes: Int,
    onSent: ((Int) -> Void)? = nil, onMessage: @escaping (Bytes) -> Void,
    onEnd: @escaping (CallStatus) -> Void
  ) {
    self.path = path
    self.headers = headers
    self.deadline = deadline
    self.onSent = onSent
    self.onMessage = onMessage
    self.onEnd = onEnd
    // Grow the buffer quickly, because a range response may have hundreds of megabytes.
    assembler = MessageAssembler(limit: maxMessageBytes, growth: 16)
  }

  /// Records the start of the call, and returns the time of its first deadline or liveness check.
  func begin(at instant: NIODeadline, _ deadline: NIODeadline, probes: Bool) -> NIODeadline {
    startedAt = instant
    guard probes else { return deadline }
    // Spend at most half of the timeout on detecting a dead server, leaving half for a retry.
    patience = min(
      .nanoseconds((deadline - instant).nanoseconds / 4), Self.maxProbeDelay)
    nextCheck = instant + patience
    return nextCheck
  }

  func end(_ status: CallStatus) {
    if isEnded { return }
    isEnded = true
    connectionState?.endStream()
    onEnd(status)
  }
}

/// The response header block that is being received.
struct ResponseHead {
  private(set) var httpStatus: Int?
  private var isGRPC = false
  private var grpcStatus: Int?
  private var grpcMessage = ""
  private(set) var isCompressed = false
  private var listBytes = 0

  mutating func begin() { self = ResponseHead() }

  mutating func add(name: UnsafeRawBufferPointer, value: UnsafeRawBufferPointer) -> Bool {
    listBytes += name.count + value.count
    if listBytes > TransportLimits.headerListBytes { return false }
    if unsafe equals(name, ":status") {
      httpStatus = Int(unsafe text(value))
    } else if unsafe equals(name, "grpc-status") {
      grpcStatus = Int(unsafe text(value)) ?? StatusCode.unknown.rawValue
    } else if unsafe equals(name, "grpc-message") {
      grpcMessage = PercentEncoding.decode(unsafe text(value))
    } else if unsafe equals(name, "content-type") {
      isGRPC = unsafe text(value).hasPrefix("application/grpc")
    } else if unsafe equals(name, "grpc-encoding") {
      isCompressed = unsafe text(value) == "gzip"
    }
    return true
  }

  /// Returns the call's status, if this header block determines it.
  func status(isFirst: Bool) -> CallStatus? {
    if let grpcStatus { return CallStatus(StatusCode(rawValue: grpcStatus), grpcMessage) }
    guard isFirst else { return CallStatus(.unknown, "the server sent no grpc-status") }
    guard let httpStatus, !(100..<200).contains(httpStatus) else { return nil }
    if httpStatus != 200 {
      return CallStatus(
        Self.code(forHTTPStatus: httpStatus),
        "unexpected HTTP status code received from server: \(httpStatus)")
    }
    if !isGRPC { return CallStatus(.unknown, "the server's response is not gRPC") }
    return nil
  }

  /// Whether this is the final response, not a 1xx interim response.
  var isFinal: Bool { httpStatus.map { $0 >= 200 } ?? false }

  /// Maps an HTTP status to a gRPC status code, as in gRPC's `http-grpc-status-mapping.md`.
  private static func code(forHTTPStatus status: Int) -> StatusCode {
    switch status {
    case 400: .internalError
    case 401: .unauthenticated
    case 403: .permissionDenied
    case 404: .unimplemented
    case 429, 502, 503, 504: .unavailable
    default: .unknown
    }
  }

  private func equals(_ bytes: UnsafeRawBufferPointer, _ text: StaticString) -> Bool {
    guard bytes.count == text.utf8CodeUnitCount, let base = bytes.baseAddress else { return false }
    return unsafe memcmp(base, text.utf8Start, bytes.count) == 0
  }

  private func text(_ bytes: UnsafeRawBufferPointer) -> String {
    unsafe String(decoding: bytes, as: UTF8.self)
  }
}
