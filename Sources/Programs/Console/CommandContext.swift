internal import KeelsonCommandRuntime
internal import KeelsonDocuments
package import KeelsonKubernetesConnection
internal import KeelsonPrimitives
internal import KeelsonURLs

/// What a command needs to reach the console's server as the console's user.
///
/// The command may run in another shell, folder or current context, so it relies on none of them.
package struct CommandContext: Sendable {
  /// The words before a command such as `rollback`.
  private let program: [String]
  private let isPlugin: Bool
  private var flags: [String] = []
  /// Whether the console got `--token`, whose value the page must not see.
  private var needsToken = false

  private static let pathFlags: [ByteString] = [
    "certificate-authority", "client-certificate", "client-key",
  ]

  /// - Parameter overrides: kubectl's flags, if the console runs as the plugin.
  package init(_ origin: KubernetesAccess.Origin, overrides: KubeconfigSelection?) {
    let paths = origin.paths.map(\.absolutePath)
    if paths.count == 1, origin.context != nil {
      isPlugin = overrides != nil
      program = isPlugin ? ["kubectl", "keelson"] : ["keelsonctl"]
      flags = ["--kubeconfig=\(paths[0])"]
    } else {
      // Only the plugin merges kubeconfigs, or works without one.
      isPlugin = true
      program = ["env", "KUBECONFIG=" + paths.joined(separator: ":"), "kubectl", "keelson"]
    }

    add("context", origin.context)
    guard let overrides else { return }
    add("cluster", overrides.clusterName)
    add("user", overrides.userName)
    for fields in [overrides.clusterFields, overrides.userFields] {
      for field in fields.object?.members ?? [] {
        add(field: field.name, field.value)
      }
    }
  }

  var value: Value {
    func list(_ words: [String]) -> Value { .array(words.map { .string(ByteString($0)) }) }
    return .object([
      "flags": list(flags), "isPlugin": .bool(isPlugin), "needsToken": .bool(needsToken),
      "program": list(program),
    ])
  }

  private mutating func add(_ flag: String, _ value: String?) {
    guard let value else { return }
    flags.append("--\(flag)=\(value)")
  }

  /// Turns a field that overrides the kubeconfig back into its flag.
  private mutating func add(field name: ByteString, _ value: Value) {
    let text = value.string.map(String.init) ?? String(value == true)
    switch name {
    case "token": needsToken = true
    case "as-groups":
      for group in value.elements ?? [] {
        add("as-group", group.string.map(String.init))
      }
    case "server":
      // The URL is rebuilt without the password that it may have.
      let url = HTTPAddress(text).map {
        "\($0.isSecure ? "https" : "http")://\($0.authority)\($0.path)"
      }
      add("server", url)
    case _ where Self.pathFlags.contains(name): add(String(name), text.absolutePath)
    default: add(String(name), text)
    }
  }
}
