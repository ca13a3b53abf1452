internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonFieldManager
internal import KeelsonPrimitives
internal import KeelsonRequests

/// A parsed `AdmissionResponse`.
struct WebhookVerdict: Sendable {
  /// The error for the client if the webhook denies the request.
  private(set) var rejection: APIError?
  private(set) var patch = JSONPatch()
  /// The patch as the webhook sent it, in base64.
  private(set) var encodedPatch = ""
  private(set) var warnings: [ByteString] = []
  /// Audit annotations, not yet prefixed with the webhook's name.
  private(set) var annotations: [(name: ByteString, text: ByteString)] = []

  /// Parses a webhook's response. Throws if the call failed or the response is invalid.
  init(_ httpResponse: WebhookResponse, to call: WebhookCall) throws(WebhookFailure) {
    let review = try httpResponse.document(orFailing: "failed to call webhook: ")
    func invalid(_ message: ByteString) -> WebhookFailure {
      WebhookFailure("received invalid webhook response: \(message)", code: 503)
    }
    guard let response = review["response"], response != .null else {
      throw invalid("webhook response was absent")
    }
    let patch = response.string("patch")
    // Like kube-apiserver, apply these checks only to `v1` responses.
    if call.webhook.reviewVersion == "v1" {
      let uid = response.string("uid")
      if uid != call.uid {
        throw invalid("expected response.uid=\"\(call.uid)\", got \(GoText.quoted(uid))")
      }
      let version = review.string("apiVersion")
      if version != "admission.k8s.io/v1" || review["kind"] != "AdmissionReview" {
        let found = (version.contains("/") ? "" : "/") + version
        throw invalid(
          "expected webhook response of admission.k8s.io/v1, Kind=AdmissionReview, got \(found), "
            + "Kind=\(review.string("kind"))")
      }
      if let errorMessage = Self.errorMessage(about: patch, response["patchType"], call) {
        throw invalid(errorMessage)
      }
    }
    warnings = response.list("warnings").compactMap(\.string)
    annotations = (response["auditAnnotations"]?.object?.members ?? [])
      .compactMap { member in member.value.string.map { (member.name, $0) } }
    if response["allowed"] != true {
      rejection = Self.rejection(Status(response["status"] ?? .null), by: call.webhook.name)
    } else if call.webhook.isMutating, !patch.isEmpty {
      self.patch = try Self.steps(patch)
      encodedPatch = patch
    }
  }

  private static func errorMessage(
    about patch: ByteString, _ type: Value?, _ call: WebhookCall
  ) -> ByteString? {
    let type = type == .null ? nil : type
    if !call.webhook.isMutating {
      if !patch.isEmpty { return "validating webhook may not return response.patch" }
      return type == nil ? nil : "validating webhook may not return response.patchType"
    }
    switch (patch.isEmpty, type) {
    case (false, nil): return "webhook returned response.patch but not response.patchType"
    case (true, .some): return "webhook returned response.patchType but not response.patch"
    case (false, let type?) where type != "JSONPatch":
      return "unsupported patch type \(GoText.quoted(type.string ?? ""))"
    default: return nil
    }
  }

  private static func steps(_ patch: ByteString) throws(WebhookFailure) -> JSONPatch {
    let problem = "received undecodable patch in webhook response"
    guard let bytes = Base64.decoded(patch), let steps = try? Value(json: bytes) else {
      throw WebhookFailure("\(problem): not base64-encoded JSON", code: 503)
    }
    do throws(APIError) { return try JSONPatch(steps) } catch {
      throw WebhookFailure("\(problem): \(error.message)", code: 503)
    }
  }

  /// Builds the client's error from the `status` in a webhook's denial.
  private static func rejection(_ status: Status, by webhook: ByteString) -> APIError {
    let title = "admission webhook \(GoText.quoted(webhook)) denied the request"
    let reason = status.text(\.reason)
    let text = status.text(\.message, or: reason)
    let code = status.code
    var details: APIError.Details?
    if let found = status.details {
      var given = APIError.Details()
      given.name = found.text(\.name)
      given.group = found.text(\.group)
      given.kind = found.text(\.kind)
      given.uid = found.text(\.uid)
      given.retryAfterSeconds = found.retryAfterSeconds
      given.causes = found.causes.map { cause in
        FieldError(
          FieldError.Reason(rawValue: cause.text(\.reason)) ?? .unexpected, cause.text(\.field),
          cause.text(\.message))
      }
      details = given
    }
    return APIError(
      (400...599).contains(code) ? Int(code) : 400, reason,
      text.isEmpty ? "\(title) without explanation" : "\(title): \(text)", details)
  }
}
