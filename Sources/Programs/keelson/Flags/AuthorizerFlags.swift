internal import KeelsonAuthorization
internal import KeelsonKubernetesAPI
internal import KeelsonKubernetesAuthentication
internal import KeelsonPrimitives

/// Parses `--authorization-mode`, and the flags that configure its authorizers.
struct AuthorizerFlags: Sendable {
  var mode = AuthorizationMode.rbac
  /// The chain of authorizers. It is empty if `mode` alone decides.
  var chain: [AuthorizerEntry] = []
  var file: AuthorizationFile?

  init() {}

  init(_ values: FlagValues) throws(FlagError) {
    if let file = try AuthorizationFile(values) {
      self.file = file
      chain = file.authorizers
      return
    }

    let names = values.list("authorization-mode")
    let configured = try Self.configuredEntries(named: names, values)
    if configured.isEmpty {
      mode = try Self.mode(named: names)
      return
    }

    let known = configured + [.node, .rbac]
    chain = names.compactMap { name in known.first { $0.type.rawValue == ByteString(name) } }
    guard Set(chain.map(\.type)).count == names.count else {
      throw FlagError(
        description:
          "--authorization-mode can combine Webhook and ABAC only with Node and RBAC, each once")
    }
  }

  /// Returns the authorizers that need a file.
  private static func configuredEntries(named names: [String], _ values: FlagValues)
    throws(FlagError) -> [AuthorizerEntry]
  {
    let policyFlag = "authorization-policy-file"
    for (name, flag) in [("Webhook", "authorization-webhook-config-file"), ("ABAC", policyFlag)]
    where names.contains(name) == values.text(flag).isEmpty {
      throw FlagError(description: "\(name) in --authorization-mode and --\(flag) need each other")
    }

    var entries: [AuthorizerEntry] = []
    if let options = try WebhookFlags.authorization(values) {
      entries.append(.webhook((options, AuthorizationWebhookRules())))
    }
    if names.contains("ABAC") {
      let path = values.text(policyFlag)
      entries.append(
        .abac(try ConfigurationFile.parse(path, flag: policyFlag, ABACAuthorizer.init)))
    }
    return entries
  }

  private static func mode(named names: [String]) throws(FlagError) -> AuthorizationMode {
    var modes = Set(names)
    if modes.contains("AlwaysAllow") {
      modes.subtract(["Node", "RBAC"])
    }
    // RBAC implies the Node authorizer.
    if modes.contains("RBAC") {
      modes.remove("Node")
    }

    guard modes.count == 1,
      let mode = modes.first.flatMap({ AuthorizationMode(rawValue: ByteString($0)) })
    else {
      let known = AuthorizationMode.allCases.map(\.rawValue).joined(separator: ", ")
      throw FlagError(
        description: "--authorization-mode is \"\(names.joined(separator: ","))\";"
          + " one of Webhook, ABAC, \(known) is expected")
    }
    return mode
  }
}
