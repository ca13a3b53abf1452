internal import KeelsonHTTPTransport
internal import KeelsonPrimitives

// Maps gRPC statuses to HTTP statuses and to etcd's two JSON error bodies. Both bodies have the fields of etcd 3.7 and
// of 3.5.

extension CallStatus {
  /// The HTTP status that stands for the code, as grpc-gateway maps them.
  var httpStatus: (code: Int, text: String) {
    switch code {
    case .ok: (200, "OK")
    case .cancelled: (499, "Client Closed Request")
    case .invalidArgument, .failedPrecondition, .outOfRange: (400, "Bad Request")
    case .deadlineExceeded: (504, "Gateway Timeout")
    case .notFound: (404, "Not Found")
    case .alreadyExists, .aborted: (409, "Conflict")
    case .permissionDenied: (403, "Forbidden")
    case .unauthenticated: (401, "Unauthorized")
    case .resourceExhausted: (429, "Too Many Requests")
    case .unimplemented: (501, "Not Implemented")
    case .unavailable: (503, "Service Unavailable")
    default: (500, "Internal Server Error")
    }
  }

  /// The response body of a failed unary call.
  var gatewayBody: Bytes {
    let text = JSONText.quoted(message)
    return Bytes("{\"error\":\(text),\"code\":\(code.rawValue),\"message\":\(text)}".utf8)
  }

  /// The last line of a stream that failed.
  var gatewayLine: Bytes {
    let status = httpStatus
    return Bytes(
      ("{\"error\":{\"code\":\(code.rawValue),\"grpc_code\":\(code.rawValue),\"http_code\":\(status.code),"
        + "\"message\":\(JSONText.quoted(message)),\"http_status\":\"\(status.text)\"}}\n").utf8)
  }
}
