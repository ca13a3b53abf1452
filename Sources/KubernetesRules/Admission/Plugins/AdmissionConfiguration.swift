internal import KeelsonAPIMachinery
package import KeelsonPrimitives

/// The file of `--admission-control-config-file`.
package struct AdmissionConfiguration {
  package private(set) var settings = AdmissionSettings()
  /// The paths of the kubeconfigs with the server's credentials for webhooks.
  package private(set) var webhookKubeconfigs: [AdmissionPluginName: ByteString] = [:]

  package init() {}

  /// - Parameter read: returns the file that a plugin's `path` names.
  package init(_ text: Bytes, read: (ByteString) throws -> Bytes) throws {
    let root = try ConfigurationField(document: text)
    // The format had another group before Kubernetes 1.17.
    if try root["apiVersion"].string() == "apiserver.k8s.io/v1alpha1" {
      try root.requireKind("AdmissionConfiguration", group: "apiserver.k8s.io")
    } else {
      try root.requireKind("AdmissionConfiguration")
    }
    try root.allow("apiVersion", "kind", "plugins")

    var names: Set<ByteString> = []
    for plugin in try root["plugins"].elements() {
      try plugin.allow("name", "path", "configuration")
      let name = try plugin["name"].choice(
        "PodSecurity", "EventRateLimit", "ResourceQuota", "MutatingAdmissionWebhook",
        "ValidatingAdmissionWebhook")
      guard names.insert(name).inserted else { throw plugin["name"].failure("is a duplicate") }

      var content = plugin["configuration"]
      if !content.isSet {
        let path = try plugin["path"].string()
        if path.isEmpty { continue }
        content = try ConfigurationField(document: read(path))
      }

      switch AdmissionPluginName(rawValue: name) {
      case .podSecurity?: settings.podSecurity = try PodSecurityConfiguration(content)
      case .eventRateLimit?: settings.eventRateLimits = try EventRateLimit.all(in: content)
      case .resourceQuota?: settings.limitedResources = try LimitedResource.all(in: content)
      case let plugin?: webhookKubeconfigs[plugin] = try Self.kubeconfig(in: content)
      case nil: break
      }
    }
  }

  private static func kubeconfig(in content: ConfigurationField) throws -> ByteString? {
    let isAlpha = try content["kind"].string() == "WebhookAdmission"
    try content.requireKind(isAlpha ? "WebhookAdmission" : "WebhookAdmissionConfiguration")
    try content.allow("apiVersion", "kind", "kubeConfigFile")

    let path = try content["kubeConfigFile"].string()
    if path.isEmpty { return nil }
    guard path.hasPrefix("/") else {
      throw content["kubeConfigFile"].failure("must be an absolute path")
    }
    return path
  }
}
