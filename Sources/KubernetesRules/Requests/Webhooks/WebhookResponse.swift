public import KeelsonDocuments
public import KeelsonPrimitives

/// The outcome of an HTTP request to a webhook.
public enum WebhookResponse: Sendable {
  /// The webhook responded, with any status.
  case response(status: Int, isText: Bool, body: Bytes)
  /// The request failed, with Go's message: `dial tcp 127.0.0.1:443: connect: connection refused`.
  case none(ByteString)
  /// No request was sent, because the client configuration is invalid.
  case unusable(ByteString)
}

extension WebhookResponse {
  /// The size of the response body; zero if there is no response.
  public var byteCount: Int {
    if case .response(_, _, let body) = self { body.count } else { 0 }
  }

  /// Parses the review in the response, or throws if the call failed.
  /// - Parameter title: the prefix of the error message.
  public func document(orFailing title: ByteString) throws(WebhookFailure) -> Value {
    switch self {
    case .unusable(let reason): throw WebhookFailure("could not get REST client: \(reason)")
    case .none(let reason): throw WebhookFailure(title + reason)
    case .response(let status, let isText, let body):
      guard (200...206).contains(status) else {
        let text = isText ? ByteString(decoding: body.prefix(2_048)) : "unknown"
        throw WebhookFailure(title + Self.message(of: status, text), code: status)
      }
      do throws(SyntaxError) {
        return try OrderedValue(json: body, limits: Self.limits).value
      } catch {
        throw WebhookFailure(
          title + "couldn't get version/kind; json parse error: "
            + (JSONErrorMessage.text(body) ?? error.message))
      }
    }
  }

  private static let limits: DocumentLimits = {
    var limits = DocumentLimits()
    limits.bytes = ObjectLimits.webhookResponseBytes
    // The review wraps objects that may themselves have the maximum depth.
    limits.depth += 3
    return limits
  }()

  /// Returns client-go's message for an error response that is not a `Status`.
  private static func message(of status: Int, _ text: ByteString) -> ByteString {
    switch status {
    case 400: return "the server rejected our request for an unknown reason"
    case 401: return "the server has asked for the client to provide credentials"
    case 403, 406, 415: return text
    case 404: return "the server could not find the requested resource"
    case 405: return "the server does not allow this method on the requested resource"
    case 409: return "the server reported a conflict"
    case 422: return "the server rejected our request due to an error in our request"
    case 429:
      return "the server has received too many requests and has asked us to try again later"
    case 503: return "the server is currently unable to handle the request"
    case 504:
      return "the server was unable to return a response in the time allotted, but may still be "
        + "processing the request"
    case 500...:
      let end = text.lastIndex { !$0.isWhitespace }.map { text.index(after: $0) }
      return
        "an error on the server (\(GoText.quoted(ByteString(text[..<(end ?? text.startIndex)])))) "
        + "has prevented the request from succeeding"
    default:
      return
        "the server responded with the status code \(status) but did not return more information"
    }
  }
}
