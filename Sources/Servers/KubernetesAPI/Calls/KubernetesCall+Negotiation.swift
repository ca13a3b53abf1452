internal import KeelsonAPIMachinery
internal import KeelsonEncoding
internal import KeelsonHTTPServer
internal import KeelsonHTTPTransport
internal import KeelsonKubernetesAuthentication
internal import KeelsonKubernetesMetrics
internal import KeelsonPrimitives
internal import KeelsonRequests

/// Chooses the response format from the `Accept` header and the query.
extension KubernetesCall {
  /// Negotiates for a request to a resource that is not proxied.
  func negotiate(_ verb: Verb, _ path: ObjectPath) throws(APIError) -> StageOutcome {
    let isRead = verb == .get || verb == .list || verb == .watch
    guard let type = path.resource.type, isRead || path.subresource != "token" else {
      // Reviews and tokens have no table form, but component statuses do.
      let form = try format(for: isRead && path.name == nil ? .list : .object, hasTable: isRead)
      return .negotiated(form, upgrade: nil)
    }
    guard verb == .list || verb == .watch || verb == .deleteCollection else {
      let form = try format(for: .object, isCustom: type.isCustom, hasMetadataMessage: isRead)
      return .negotiated(form, upgrade: nil)
    }
    do throws(APIError) {
      // A protobuf list is read twice, and a webhook need not return the same bytes both times.
      var form = try format(
        for: verb == .watch ? .watch : .list, isCustom: type.isCustom,
        hasMetadataMessage: verb == .watch || verb == .list && type.conversion == nil)
      let upgrade = try verb == .watch ? acceptWebSocket() : nil
      // A newline must only end an event.
      if upgrade != nil { form.isPretty = false }
      return .negotiated(form, upgrade: upgrade)
    } catch {
      // An error in the options takes precedence.
      _ = try ListOptions(query, type, version: path.resource.version, path: path)
      throw error
    }
  }

  /// Errors use the client's format too, even if the request failed before negotiation.
  var errorFormat: ResponseFormat {
    lazy var general = (try? format(for: .object)) ?? ResponseFormat(.json)
    var form = results.form ?? general
    form.shape = .whole
    // Only the events of a watch must stay on one line.
    if target?.subject.verb == .watch { form.isPretty = general.isPretty }
    return form
  }

  private func format(
    for target: ResponseFormat.Target, isCustom: Bool = false, hasTable: Bool = true,
    hasMetadataMessage: Bool = false
  ) throws(APIError) -> ResponseFormat {
    if target == .object, !isCustom, hasTable, request.query == nil,
      let cached = fields.objectFormat
    {
      return cached
    }
    return try ResponseFormat(
      accept: fields.accept, query, userAgent: target == .watch ? "" : fields.userAgent,
      for: target, isCustom: isCustom, hasTable: hasTable, hasMetadataMessage: hasMetadataMessage)
  }
}
