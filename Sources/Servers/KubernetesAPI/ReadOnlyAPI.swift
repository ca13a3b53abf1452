internal import KeelsonAPIMachinery
internal import KeelsonAdmission
internal import KeelsonAuthorization
internal import KeelsonDocuments
internal import KeelsonEncoding
package import KeelsonHTTPServer
internal import KeelsonHTTPTransport
package import KeelsonKubernetesAuthentication
internal import KeelsonKubernetesRuntime
package import KeelsonMember
package import KeelsonPrimitives
internal import KeelsonProxy
internal import KeelsonRequests

/// The Kubernetes API of a backup. It changes nothing, and contacts nothing.
///
/// Controllers and the probes of extensions do not run, because nothing starts them.
package struct ReadOnlyAPI: HTTPHandler {
  private let api: KubernetesAPI
  private let lacksRoles: Bool

  private static let proxiedSubresources: [ByteString] = [
    "attach", "exec", "log", "portforward", "proxy",
  ]
  private static let accessReviews: [ByteString] = [
    "localsubjectaccessreviews", "subjectaccessreviews",
  ]
  private static let unknownRights: ByteString =
    "whose roles cannot be decrypted: give --encryption-provider-config to check rights"

  /// - Parameter clients: it needs a token key, or the first use of one would store a new key.
  /// - Parameter seconds: the moment of the backup.
  /// - Parameter lacksRoles: whether a role or binding is unreadable, so that a denial may be false.
  package init(
    member: Member, clients: AuthenticationOptions, serverAddress: ByteString, at seconds: Int64,
    lacksRoles: Bool
  ) {
    self.lacksRoles = lacksRoles

    var options = KubernetesOptions()
    // Reviews pass admission too, and would reach the backup's webhooks.
    options.admission.disabledPlugins = Set(AdmissionPluginName.allCases)
    options.callsConversionWebhooks = false
    options.proxy.isEnabled = false
    // Without an error, the console would say that the cluster's backups are off.
    let archive = Value.object(["error": .string("This is `keelson open`, not the cluster.")])
    options.health = { .object(["archive": archive, "problems": .array([])]) }

    RequestStamp.stopClock(at: seconds)
    api = KubernetesAPI(
      member: member, clients: clients, serverAddress: serverAddress, options: options,
      revisionWindow: nil)
  }

  package func handle(_ request: HTTPRequest, responder: HTTPResponder) {
    guard let reason = refusal(of: request) else {
      return api.handle(request, responder: responder)
    }
    let form = ResponseFormat(.json)
    let error = APIError(405, "MethodNotAllowed", "`keelson open` shows a backup, \(reason)")
    responder.respond(
      status: 405, headers: [("content-type", form.contentType)], body: error.responseBody(form))
  }

  private func refusal(of request: HTTPRequest) -> ByteString? {
    if lacksRoles, request.headers.hasName(startingWith: Impersonation.headerPrefix) {
      return Self.unknownRights
    }
    // Only built-in resources are reviews or proxies, so the CRDs do not matter.
    if case .objects(let path)? = try? RequestPath(request.path, in: .kubernetes) {
      if lacksRoles, Self.accessReviews.contains(path.resource.name) { return Self.unknownRights }
      // Reviews are created, but never stored.
      let isReview = path.resource.type == nil && path.resource.name.hasSuffix("reviews")
      if isReview { return nil }
      if let subresource = path.subresource, Self.proxiedSubresources.contains(subresource) {
        return "and does not contact its nodes, pods or services"
      }
    }
    return request.method == "GET" || request.method == "HEAD" ? nil : "which cannot be changed"
  }
}
