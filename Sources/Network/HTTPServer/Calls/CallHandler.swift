public import KeelsonHTTPTransport
public import KeelsonPrimitives

public protocol CallHandler: Sendable {
  /// Handles a call whose headers have arrived. Runs on the connection's event loop and must not block.
  ///
  /// Before it returns, it must set the call's `onMessage`, `onHalfClose` and `onCancel`, or `onRequest`. It completes
  /// the call with `finish`, immediately or later.
  func handle(_ call: ServerCall)
}

/// Maps gRPC method paths (`/package.Service/Method`) to handlers.
public struct CallRouter: Sendable {
  /// Handles a unary call, once its request message has arrived.
  public typealias UnaryBody = @Sendable (_ call: ServerCall, _ message: Bytes) -> Void

  /// Takes over a call that an interceptor has rejected, to retry it later. Calling `again` repeats the interceptor's
  /// check.
  public typealias Postponement =
    @Sendable (_ call: ServerCall, _ status: CallStatus, _ again: @escaping @Sendable () -> Void) ->
    Void

  enum Method: Sendable {
    case streaming(any CallHandler)
    case unary(UnaryBody)
  }

  private var handlers: [ByteString: Method] = [:]
  private var services: Set<ByteString> = []
  /// Replaces the server's limit on uncompressed request messages for some methods, by path.
  package var messageLimits: [String: Int] = [:]

  public init() {}

  /// Adds or replaces a method.
  public mutating func register(_ path: String, _ handler: any CallHandler) {
    register(path, Method.streaming(handler))
  }

  /// Adds or replaces a unary method. `body` responds immediately or later.
  ///
  /// This is cheaper than `onRequest`, because it allocates no closure per call.
  public mutating func registerUnary(_ path: String, _ body: @escaping UnaryBody) {
    register(path, Method.unary(body))
  }

  private mutating func register(_ path: String, _ method: Method) {
    invariant(path.hasPrefix("/"), "the method path \(path) does not begin with a slash")
    handlers[ByteString(path)] = method
    services.insert(Self.split(ByteString(path))?.service ?? "")
  }

  /// Adds or replaces a method that a closure handles.
  public mutating func register(
    _ path: String, _ body: @escaping @Sendable (_ call: ServerCall) -> Void
  ) {
    register(path, ClosureHandler(body: body))
  }

  /// Adds an interceptor to a registered method. A call proceeds if `refusal` returns nil, and otherwise fails with the
  /// returned status. It runs on the connection's event loop and must not block.
  /// - Parameter postpone: takes over rejected unary calls. It either finishes them, or repeats the check later on
  ///   their event loop.
  public mutating func restrict(
    _ path: String, postpone: Postponement? = nil,
    refusal: @escaping @Sendable (_ call: ServerCall) -> CallStatus?
  ) {
    switch handlers[ByteString(path)] {
    case nil: break
    case .streaming(let handler):
      register(path) { call in
        if let status = refusal(call) { call.finish(status) } else { handler.handle(call) }
      }
    case .unary(let body):
      @Sendable func check(_ call: ServerCall, _ message: Bytes) {
        guard let status = refusal(call) else { return body(call, message) }
        guard let postpone else { return call.finish(status) }
        postpone(call, status) { check(call, message) }
      }
      registerUnary(path, check)
    }
  }

  /// Calls `observer` before each call of a registered method is handled, with the request message if the method is
  /// unary. It runs on the connection's event loop. If it finishes the call, the method does not run.
  public mutating func observe(
    _ path: String, observer: @escaping @Sendable (_ call: ServerCall, _ message: Bytes) -> Void
  ) {
    switch handlers[ByteString(path)] {
    case nil: break
    case .streaming(let handler):
      register(path) { call in
        observer(call, [])
        if !call.isFinished { handler.handle(call) }
      }
    case .unary(let body):
      registerUnary(path) { call, message in
        observer(call, message)
        if !call.isFinished { body(call, message) }
      }
    }
  }

  /// The paths of all methods, sorted.
  public var paths: [String] { handlers.keys.sorted().map(String.init) }

  /// Returns the handler for a path, or the error that grpc-go returns for an unknown method.
  func resolve(_ path: ByteString) -> Result<Method, CallStatus> {
    if let handler = handlers[path] { return .success(handler) }
    guard let (service, method) = Self.split(path) else {
      return .failure(CallStatus(.unimplemented, "malformed method name: \"\(path)\""))
    }
    if services.contains(service) {
      return .failure(
        CallStatus(.unimplemented, "unknown method \(method) for service \(service)"))
    }
    return .failure(CallStatus(.unimplemented, "unknown service \(service)"))
  }

  private static func split(_ path: ByteString) -> (service: ByteString, method: ByteString)? {
    let text = path.hasPrefix("/") ? path.dropFirst() : path[...]
    guard let slash = text.lastIndex(of: "/") else { return nil }
    return (ByteString(text[..<slash]), ByteString(text[text.index(after: slash)...]))
  }
}

private struct ClosureHandler: CallHandler {
  let body: @Sendable (ServerCall) -> Void

  func handle(_ call: ServerCall) { body(call) }
}
