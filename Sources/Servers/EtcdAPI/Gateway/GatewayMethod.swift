internal import KeelsonHTTPTransport
internal import KeelsonPrimitives
internal import SwiftProtobuf

/// One path of the JSON gateway, with its gRPC method and JSON conversions.
struct GatewayMethod: Sendable {
  enum Shape: Sendable {
    case unary
    case serverStream
    case bidirectional
  }

  /// The HTTP path, such as `/v3/kv/put`.
  let path: String
  /// The gRPC path, such as `/etcdserverpb.KV/Put`.
  let method: String
  let shape: Shape
  /// Converts a request from JSON to protobuf.
  let request: @Sendable (Bytes) throws(CallStatus) -> Bytes
  /// Converts a response from protobuf to JSON.
  let response: @Sendable (Bytes) throws(CallStatus) -> Bytes

  /// - Parameters:
  ///   - path: the HTTP path without `/v3/`.
  ///   - method: the service and the method, with the package unless it is `etcdserverpb`.
  ///   - zeros: fields that are never zero in etcd, so that clients expect them to be present.
  ///   - edit: removes the fields that etcd's response does not have.
  init<Request: Message, Response: Message>(
    _ path: String, _ method: String, _ requestType: Request.Type, _ responseType: Response.Type,
    _ shape: Shape = .unary, zeros: [String] = [],
    edit: @escaping @Sendable (inout Response) -> Void = { _ in }
  ) {
    self.path = "/v3/" + path
    self.method = (method.contains(".") ? "/" : "/etcdserverpb.") + method
    self.shape = shape
    request = { text throws(CallStatus) in try GatewayJSON.protobuf(from: text, as: Request.self) }
    response = { bytes throws(CallStatus) in
      try GatewayJSON.text(ofProtobuf: bytes, as: Response.self, edit: edit, zeros: zeros)
    }
  }
}
