internal import KeelsonAPIMachinery
package import KeelsonPrimitives

extension AdmissionSettings {
  /// Reads the file of `--admission-control-config-file`.
  /// - Parameter read: returns the file that a plugin's `path` names.
  package init(configuration text: Bytes, read: (ByteString) throws -> Bytes) throws {
    self.init()
    let root = try ConfigurationField(document: text)
    try root.requireKind("AdmissionConfiguration")
    try root.allow("apiVersion", "kind", "plugins")

    var names: Set<ByteString> = []
    for plugin in try root["plugins"].elements() {
      try plugin.allow("name", "path", "configuration")
      let name = try plugin["name"].choice("PodSecurity", "EventRateLimit")
      guard names.insert(name).inserted else { throw plugin["name"].failure("is a duplicate") }

      var content = plugin["configuration"]
      if !content.isSet {
        let path = try plugin["path"].string()
        if path.isEmpty { continue }
        content = try ConfigurationField(document: read(path))
      }
      if name == AdmissionPluginName.podSecurity.rawValue {
        podSecurity = try PodSecurityConfiguration(content)
      } else {
        eventRateLimits = try EventRateLimit.all(in: content)
      }
    }
  }
}
