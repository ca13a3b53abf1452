internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives
internal import KeelsonRequests

/// Limits the rate of writes to Events. As in kube-apiserver, it does not see those of `events.k8s.io`.
struct EventRateLimitPlugin: AdmissionPlugin {
  var name: AdmissionPluginName? { .eventRateLimit }
  var resources: [ResourceType]? { [.builtIn("events")] }

  func validate(_ object: Value, _ chain: AdmissionChain) throws(APIError) -> [ByteString] {
    if chain.target.options.isDryRun { return [] }

    // A write is planned again after each webhook, and must count only once.
    let refusals: [ByteString] = chain.once("event rate") {
      chain.settings.eventRateLimits.compactMap { limit in
        let key = key(of: Event(object), in: limit.scope, chain.target)
        if limit.takeToken(for: key, at: chain.target.stamp.seconds) { return nil }
        return "limit reached on type \(limit.scope.rawValue) for key \(key)"
      }
    }
    if refusals.isEmpty { return [] }

    let text: ByteString =
      refusals.count == 1 ? refusals[0] : "[\(refusals.joined(separator: ", "))]"
    throw APIError(429, "TooManyRequests", "Too many requests: \(text)")
  }

  var updates: [ByteString] { [""] }

  func validate(
    _ object: Value, replacing old: Value, _ subresource: ByteString, _ chain: AdmissionChain
  ) throws(APIError) -> [ByteString] {
    try validate(object, chain)
  }

  private func key(of event: Event, in scope: EventRateLimit.Scope, _ target: WriteTarget)
    -> ByteString
  {
    switch scope {
    case .server: return ""
    case .namespace: return target.namespace ?? ""
    case .user: return target.options.requester.name
    case .sourceAndObject:
      let fields: [Event.Field] = [
        \.source.component, \.source.host, \.involvedObject.kind, \.involvedObject.namespace,
        \.involvedObject.name, \.involvedObject.uid, \.involvedObject.apiVersion,
      ]
      return fields.map { event.text($0) }.joined(separator: "")
    }
  }
}
