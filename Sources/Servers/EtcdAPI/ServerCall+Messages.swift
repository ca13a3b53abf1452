internal import KeelsonEtcdProtocol
internal import KeelsonHTTPServer
internal import KeelsonHTTPTransport
internal import KeelsonPrimitives
internal import SwiftProtobuf

// Helpers for calls off the hot path, which use the generated protobuf messages.

extension CallRouter {
  /// Registers a unary method with a generated request type. `body` must eventually finish the call.
  mutating func unary<Request: Message>(
    _ path: String, _ body: @escaping @Sendable (Request, ServerCall) -> Void
  ) {
    registerUnary(path) { call, message in
      if let request = call.decoded(message, as: Request.self) { body(request, call) }
    }
  }
}

extension ServerCall {
  /// Decodes a message, or fails the call with grpc-go's error.
  func decoded<Request: Message>(_ message: Bytes, as type: Request.Type) -> Request? {
    do { return try Request(serializedBytes: message) } catch {
      finish(CallStatus(.internalError, "grpc: error unmarshalling request: \(error)"))
      return nil
    }
  }

  /// Encoding cannot fail, because no message has required fields.
  func send(_ response: some Message) {
    do { send(try response.serializedBytes() as Bytes) } catch {
      finish(CallStatus(.internalError, "grpc: error while marshaling: \(error)"))
    }
  }

  func respond(_ response: some Message) {
    send(response)
    finish()
  }
}

extension ResponseHeader {
  var message: Etcdserverpb_ResponseHeader {
    .with {
      $0.clusterID = cluster
      $0.memberID = member
      $0.revision = revision
      $0.raftTerm = term
    }
  }
}
