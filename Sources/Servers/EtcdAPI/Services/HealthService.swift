internal import KeelsonEtcdProtocol
internal import KeelsonHTTPServer
internal import KeelsonHTTPTransport
internal import KeelsonMember
internal import KeelsonPrimitives
internal import NIOCore
internal import SwiftProtobuf

/// `grpc.health.v1.Health`, for load balancers and client libraries.
struct HealthService: Sendable {
  let context: APIContext
  let services: Set<ByteString>

  func register(in router: inout CallRouter) {
    router.unary("/grpc.health.v1.Health/Check") {
      (request: Grpc_Health_V1_HealthCheckRequest, call: ServerCall) in
      guard let state = state(of: ByteString(request.service)) else {
        return call.finish(CallStatus(.notFound, "unknown service"))
      }
      call.respond(Grpc_Health_V1_HealthCheckResponse.with { $0.status = state })
    }
    router.register("/grpc.health.v1.Health/Watch") { call in
      let notServing = Grpc_Health_V1_HealthCheckResponse.with { $0.status = .notServing }
      guard context.streams.add(call, onShutdown: { call.send(notServing) }) else { return }
      call.onRequest { message in
        guard let request = call.decoded(message, as: Grpc_Health_V1_HealthCheckRequest.self)
        else { return }
        sendStatus(ByteString(request.service), call)
      }
    }
  }

  /// Sends a service's status, and polls until a member that is not serving becomes ready. The stream then stays open
  /// until the member stops.
  private func sendStatus(
    _ service: ByteString, _ call: ServerCall,
    after last: Grpc_Health_V1_HealthCheckResponse.ServingStatus? = nil
  ) {
    if call.isFinished { return }
    let state = state(of: service) ?? .serviceUnknown
    if state != last { call.send(Grpc_Health_V1_HealthCheckResponse.with { $0.status = state }) }
    guard state == .notServing else { return }
    call.eventLoop?.scheduleTask(in: .milliseconds(500)) { sendStatus(service, call, after: state) }
  }

  private func state(of service: ByteString) -> Grpc_Health_V1_HealthCheckResponse.ServingStatus? {
    guard service.isEmpty || services.contains(service) else { return nil }
    if context.configuration.health.isReported(.shuttingDown) { return .notServing }
    return context.member.isReady ? .serving : .notServing
  }
}
