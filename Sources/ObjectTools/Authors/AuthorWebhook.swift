package import KeelsonAPIMachinery
package import KeelsonDocuments
internal import KeelsonKinds
package import KeelsonPrimitives

/// The ValidatingWebhookConfiguration through which a kube-apiserver shows its member who writes.
///
/// It is also the switch: members listen while it exists, at the port of its URL.
package enum AuthorWebhook {
  package static let name: ByteString = "keelson-authors"
  package static let apiVersion: ByteString = "admissionregistration.k8s.io/v1"
  package static let type = ResourceType.validatingWebhookConfigurations
  package static let key = type.key(namespace: nil, name: name)

  package static let host: String = "127.0.0.1"
  package static let defaultPort = 2382

  /// The PodTemplate in kube-system with which a command checks the webhook. A member confirms by
  /// denying a dry run on it, and denies nothing else.
  package static let probeName: ByteString = "keelson-authors-probe"
  package static let probeKey = ResourceType.podTemplates.key(
    namespace: "kube-system", name: probeName)
  package static let confirmation: ByteString = "Keelson observes authors"

  private static let urlPrefix = ByteString("https://\(host):" as String)

  /// The subresources, apart from the status, whose reviews show what will be stored.
  private static let resources: [ByteString] = [
    "*", "*/scale", "certificatesigningrequests/approval", "namespaces/finalize",
    "pods/ephemeralcontainers", "pods/resize",
  ]

  /// The accounts of kube-controller-manager, as a regular expression.
  private static let controllerAccounts: ByteString = [
    ".*-controller", ".*-garbage-collector", ".*-ca-cert-publisher", ".*token-cleaner",
    "bootstrap-signer", "cloud-provider", "horizontal-pod-autoscaler", "persistent-volume-binder",
  ].joined(separator: "|")

  /// What leaves out the routine of a cluster, so that it neither waits for the webhook nor calls it.
  private static let conditions: [(name: ByteString, expression: ByteString)] = [
    (
      "no-leases-events-or-reviews",
      """
      !(request.resource.group in ['coordination.k8s.io', 'events.k8s.io',
        'authentication.k8s.io', 'authorization.k8s.io'])
      && !(request.resource.group == '' && request.resource.resource in ['events', 'bindings'])
      """
    ),
    (
      "no-nodes-or-control-plane",
      """
      !request.userInfo.username.startsWith('system:node:')
      && !(request.userInfo.username in
        ['system:apiserver', 'system:kube-controller-manager', 'system:kube-scheduler'])
      """
    ),
    // An add-on in kube-system has a pod, and a pipeline's account has another name. An encrypted
    // Secret gets an author only because all who write one are seen.
    (
      "no-built-in-controllers",
      """
      request.resource.resource == 'secrets' && request.operation != 'DELETE'
      || !(request.userInfo.username.matches('^system:serviceaccount:kube-system:(\(controllerAccounts))$')
        && !(has(request.userInfo.extra) && '\(AdmissionReview.podField)' in request.userInfo.extra))
      """
    ),
  ]

  /// It has no selector, because an error in evaluating one fails a request under any policy.
  /// - Parameter authority: the CAs of the members' serving certificates, in PEM.
  package static func configuration(port: Int, authority: Bytes) -> Value {
    let rule = Value.object([
      "apiGroups": .array(["*"]), "apiVersions": .array(["*"]),
      "operations": .array(["CREATE", "UPDATE", "DELETE"]),
      "resources": .array(resources.map(Value.string)),
    ])
    let matchConditions = conditions.map {
      Value.object(["expression": .string($0.expression), "name": .string($0.name)])
    }
    let webhook = Value.object([
      "admissionReviewVersions": .array(["v1"]),
      "clientConfig": .object([
        "caBundle": .string(ByteString(Base64.encoded(authority))),
        "url": .string("\(urlPrefix)\(port)"),
      ]),
      "failurePolicy": "Ignore", "matchConditions": .array(matchConditions),
      "name": "authors.keelson.dev", "rules": .array([rule]), "sideEffects": "NoneOnDryRun",
      "timeoutSeconds": .integer(Int64(AuthorLimits.authorWebhookSeconds)),
    ])
    return .object([
      "apiVersion": .string(apiVersion), "kind": .string(type.kind),
      "metadata": .object(["name": .string(name)]), "webhooks": .array([webhook]),
    ])
  }

  /// Returns nil unless a stored configuration calls a port on loopback.
  package static func port(of configuration: Value) -> Int? {
    let url = configuration.list("webhooks").first?.string("clientConfig", "url") ?? ""
    guard url.hasPrefix(urlPrefix) else { return nil }
    let digits = String(decoding: url.utf8.dropFirst(urlPrefix.utf8.count), as: UTF8.self)
    return UInt16(digits).flatMap { $0 == 0 ? nil : Int($0) }
  }
}
