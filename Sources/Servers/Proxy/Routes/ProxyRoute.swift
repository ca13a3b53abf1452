internal import KeelsonAPIMachinery
internal import KeelsonPrimitives

/// Where a request is sent, and how the response is treated.
package struct ProxyRoute: Sendable {
  enum Purpose: Equatable {
    case log(pod: ByteString)
    /// Exec, attach or port forwarding.
    case session
    /// The `proxy` subresource, which clients reach below this path.
    case proxy(prefix: ByteString)
    case extensionAPI
  }

  var purpose: Purpose
  var backend: Backend
  /// The path and query, percent-encoded.
  var target: ByteString
  /// Set for a session at a kubelet that does not translate WebSockets itself.
  var untranslatedSession: SessionTranslator.Session?

  /// Makes a backend's reference to itself lead through the proxy.
  func url(for reference: ByteString, below prefix: ByteString) -> ByteString {
    let origin = "\(backend.tls == nil ? "http" : "https")://\(backend.authority)"
    let path =
      reference.hasPrefix(origin + "/") ? ByteString(reference.dropFirst(origin.count)) : reference
    let isOwn = path.hasPrefix("/") && !path.hasPrefix("//") && !path.hasPrefix(prefix + "/")
    return isOwn ? prefix + path : path
  }

  /// Returns kube-apiserver's error for a backend that gave no response.
  func unreachable(_ reason: ByteString) -> APIError {
    switch purpose {
    case .log: .unknown("Get \"https://\(backend.authority)\(target)\": \(reason)")
    case .session: .unknown("error dialing backend: \(reason)")
    case .proxy, .extensionAPI: .serviceUnavailable("error trying to reach service: \(reason)")
    }
  }
}

extension APIError {
  static func serviceUnavailable(_ message: ByteString) -> APIError {
    APIError(503, "ServiceUnavailable", message)
  }

  static func badGateway(_ message: ByteString) -> APIError { APIError(502, "", message) }

  /// Converts a kubelet's refusal to send a log.
  init(kubeletStatus code: Int, _ text: ByteString, pod: ByteString) {
    var details = Details()
    (details.kind, details.name) = ("pods/log", pod)
    self =
      switch code {
      case 400: .badRequest(text)
      case 500: .internalError(text)
      case 404:
        APIError(
          code, "NotFound", "the server could not find the requested resource ( pods/log \(pod))",
          details)
      // With 401, kubectl would tell its user to log in.
      case 401:
        .badGateway(
          "the kubelet does not trust this server's client certificate: check its clientCAFile")
      default: APIError(code, code == 403 ? "Forbidden" : "", "\(text) ( pods/log \(pod))", details)
      }
  }
}
