internal import KeelsonDocuments
internal import KeelsonKubernetesConnection
internal import KeelsonPrimitives

/// kubectl's global flags that keelsonctl lacks, or uses for the etcd API.
struct KubectlFlags: Sendable {
  var selection = KubeconfigSelection()
  private(set) var timeoutSeconds: Double?

  private static let clusterFields = ["server", "certificate-authority", "tls-server-name"]
  private static let userFields = ["as", "as-uid", "token", "client-certificate", "client-key"]
  private static let switchName = "insecure-skip-tls-verify"

  static let declared: [CommandDeclaration.Flag] =
    (userFields + ["as-group", "user", "cluster"] + clusterFields + [
      "request-timeout", "cache-dir",
    ])
    .map { .init($0, letter: $0 == "server" ? "s" : nil, valueName: "value", scope: .kubectl) }
    + [.init(switchName, scope: .kubectl)]

  /// kubectl's global flags that the commands declare themselves, because keelsonctl has them too.
  static let kubeconfigFlags = ["kubeconfig", "context"]

  static let help = """
      kubectl's flags work too: --kubeconfig, --context, --cluster, --user, --as,
      --as-group, --as-uid, --token, --server, --request-timeout and those for TLS.
    """

  init(_ arguments: ArgumentList) throws(Failure) {
    for flag in arguments.flags {
      guard let declared = flag.declared, declared.scope == .kubectl else { continue }
      // An unset variable after --as must not run the command with the user's own rights.
      guard let value = flag.value ?? (declared.isBoolean ? "true" : nil), !value.isEmpty else {
        throw Failure(.error, "flag needs an argument: --\(declared.name)")
      }
      try set(declared.name, to: value)
    }

    let user = selection.userFields
    if user["as"] == nil, user["as-groups"] ?? user["as-uid"] != nil {
      throw .badArguments("--as-group and --as-uid need --as")
    }
  }

  private mutating func set(_ name: String, to value: String) throws(Failure) {
    let (field, text) = (ByteString(name), Value.string(ByteString(value)))
    let invalid = Failure(.error, "invalid argument \"\(value)\" for \"--\(name)\" flag")
    switch name {
    case "user": selection.userName = value
    case "namespace": selection.namespace = value
    case "cluster": selection.clusterName = value
    // The plugin keeps no cache.
    case "cache-dir": break
    case "as-group":
      let groups = selection.userFields.list("as-groups") + [text]
      selection.userFields = selection.userFields.with("as-groups", .array(groups))
    case Self.switchName:
      guard let isOn = GoSyntax.boolean(value) else { throw invalid }
      selection.clusterFields = selection.clusterFields.with(field, .bool(isOn))
    case "request-timeout":
      guard let time = GoSyntax.duration(value) ?? GoSyntax.duration(value + "s"), time >= .zero
      else { throw invalid }
      timeoutSeconds = time == .zero ? nil : time / .seconds(1)
    case _ where Self.userFields.contains(name):
      selection.userFields = selection.userFields.with(field, text)
    default: selection.clusterFields = selection.clusterFields.with(field, text)
    }
  }
}
