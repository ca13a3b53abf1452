internal import KeelsonHTTPServer
internal import KeelsonHTTPTransport
internal import KeelsonPrimitives
internal import NIOCore

/// The JSON gateway: etcd's API over plain HTTP and JSON.
///
/// Each request becomes an in-process call of the gRPC method with the request's metadata, so all checks are
/// implemented once. As in etcd, gateway users authenticate with tokens, not with client certificates.
struct JSONGateway: Sendable {
  private struct Route: Sendable {
    let form: GatewayMethod
    let method: InProcessMethod
  }

  private let context: APIContext
  private let routes: [ByteString: Route]

  init(context: APIContext, calls: CallRouter, transport: TransportMetrics) {
    self.context = context
    var routes: [ByteString: Route] = [:]
    for form in GatewayMethod.all {
      // An unregistered method is treated as an unknown path.
      guard let method = InProcessMethod(form.method, of: calls, metrics: transport) else {
        continue
      }
      routes[ByteString(form.path)] = Route(form: form, method: method)
    }
    self.routes = routes
  }

  var paths: [ByteString] { routes.keys.sorted() }

  /// Handles a request for a path under `/v3/`.
  func handle(_ request: HTTPRequest, responder: HTTPResponder) {
    guard let route = routes[request.path] else {
      return GatewayCall.refuse(CallStatus(.notFound, "Not Found"), responder)
    }
    guard request.method == "POST" else {
      return GatewayCall.refuse(CallStatus(.unimplemented, "Method Not Allowed"), responder)
    }
    var deadline: NIODeadline?
    if let text = request.headers.first(named: "grpc-timeout") {
      deadline = .after(grpcTimeout: text)
      if deadline == nil {
        let status = CallStatus(.invalidArgument, "invalid grpc-timeout: \(text)")
        return GatewayCall.refuse(status, responder)
      }
    }
    let origin = InProcessCall.Origin(
      responder, headers: Self.metadata(of: request),
      peer: request.peer,
      deadline: deadline)
    let call = InProcessCall(
      route.method, origin,
      maxMessageBytes: context.configuration.maxRequestBytes + ProtocolLimits.messageOverheadBytes)
    GatewayCall(route.form, call, request.body, responder, context).start()
  }

  /// Returns the gRPC metadata of a request: `authorization`, `user-agent`, and the `grpc-metadata-` headers.
  private static func metadata(of request: HTTPRequest) -> Headers {
    // As in etcd, a certificate identifies no user at the gateway. With this mark it is only checked for revocation.
    var metadata: Headers = [("grpcgateway-accept", "application/json")]
    let prefix = "grpc-metadata-"
    for (name, value) in request.headers.fields {
      if name == "authorization" || name == "user-agent" {
        metadata.append(name, value)
      } else if name.hasPrefix(ByteString(prefix)) {
        metadata.append(ByteString(name.dropFirst(prefix.count)), value)
      }
    }
    return metadata
  }
}
