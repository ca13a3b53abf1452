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
  static let names =
    userFields + ["as-group", "user", "cluster"] + clusterFields
    + [switchName, "request-timeout", "cache-dir"]

  static let help = """
      kubectl's flags work too: --kubeconfig, --context, --cluster, --user, --as,
      --as-group, --as-uid, --token, --server, --request-timeout and those for TLS.
    """

  init(removingFrom arguments: inout [String]) throws(Failure) {
    var (rest, kept) = (arguments[...], [String]())
    while let argument = rest.first, argument != "--" {
      rest.removeFirst()
      let parts = argument.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
      let name = parts[0] == "-s" ? "server" : String(parts[0].dropFirst(2))
      guard parts[0] == "-s" || argument.hasPrefix("--"), Self.names.contains(name) else {
        kept.append(argument)
        continue
      }
      var value = parts.count > 1 ? String(parts[1]) : name == Self.switchName ? "true" : nil
      if value == nil, rest.first?.hasPrefix("-") == false { value = rest.removeFirst() }
      // An unset variable after --as must not run the command with the user's own rights.
      guard let value, !value.isEmpty else {
        throw Failure(.error, "flag needs an argument: --\(name)")
      }
      try set(name, to: value)
    }
    arguments = kept + rest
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
