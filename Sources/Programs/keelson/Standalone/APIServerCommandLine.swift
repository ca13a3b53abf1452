internal import KeelsonAdmission
internal import KeelsonClient
internal import KeelsonControllers
internal import KeelsonKubernetesAPI
internal import KeelsonKubernetesAuthentication
internal import KeelsonMember
internal import KeelsonPrimitives

/// A command line of kube-apiserver, and its translation to the flags of a member.
struct APIServerCommandLine {
  private var given: [String: String] = [:]
  private(set) var wantsHelp = false
  private(set) var wantsVersion = false

  /// Parses the arguments after the program name, in the syntax of Go's pflag.
  init(_ arguments: [String]) throws(FlagError) {
    var rest = arguments[...]
    while let argument = rest.popFirst() {
      // envtest's templates leave empty arguments, which kube-apiserver allows.
      if argument.isEmpty { continue }
      let parts = argument.drop { $0 == "-" }.split(
        separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
      let name = parts[0].replacing("_", with: "-")
      guard argument.hasPrefix("-"), !name.isEmpty else {
        throw FlagError(description: "unexpected argument \"\(argument)\": flags begin with --")
      }
      switch name {
      case "help", "h": wantsHelp = true
      case "version": wantsVersion = true
      default: try take(String(name), parts.dropFirst().first.map(String.init), &rest)
      }
    }
    for (name, only) in APIServerFlags.fixed.sorted(by: <) {
      guard let value = given[name], value != only,
        !APIServerFlags.isBoolean(name) || FlagValues.boolean(value) != FlagValues.boolean(only)
      else { continue }
      throw FlagError(description: "--\(name)=\(value) is not supported; only \(only) is")
    }
    try APIServerFeatureGates.requireDefaults(list("feature-gates"))
  }

  /// Refuses the command line of a real cluster, which a restart would erase: one that serves other
  /// machines, and provides for kubelets or for an etcd that is meant to last.
  private func refuseProduction() throws(FlagError) {
    let address = text("bind-address")
    if address.hasPrefix("127.") || ["::1", "localhost"].contains(address) { return }

    var signs = ["kubelet-client-certificate", "kubelet-certificate-authority", "etcd-certfile"]
      .filter { !text($0).isEmpty }.map { "--\($0)" }
    if FlagValues.boolean(text("enable-bootstrap-token-auth")) == true {
      signs.append("--enable-bootstrap-token-auth")
    }
    if list("etcd-servers").count > 1 { signs.append("several --etcd-servers") }
    if signs.isEmpty { return }

    throw FlagError(
      description: "this is the command line of a real cluster (\(signs.joined(separator: ", "))),"
        + " but under the name kube-apiserver Keelson deletes its data when it stops. For a cluster,"
        + " run it as keelson (docs/control-plane/replace-kube-apiserver.md)."
        + " For a test, set --bind-address=127.0.0.1")
  }

  private mutating func take(_ name: String, _ value: String?, _ rest: inout ArraySlice<String>)
    throws(FlagError)
  {
    guard APIServerFlags.all.contains(name) else {
      throw FlagError(description: "--\(name) is not supported; --help lists the flags that are")
    }
    guard let value = value ?? (APIServerFlags.isBoolean(name) ? "true" : rest.popFirst()) else {
      throw FlagError(description: "flag --\(name) needs a value")
    }
    let former = APIServerFlags.isRepeatable(name) ? given[name] ?? "" : ""
    given[name] = [former, value].filter { !$0.isEmpty }.joined(separator: ",")
  }

  private func text(_ name: String) -> String { given[name] ?? APIServerFlags.defaults[name] ?? "" }

  private func list(_ name: String) -> [String] {
    text(name).split(separator: ",").map(String.init)
  }

  /// The given flags that have no effect, with the reason.
  var notices: [(flag: String, reason: String)] {
    given.keys.sorted().compactMap { name in APIServerFlags.idle[name].map { (name, $0) } }
  }

  func memberArguments(dataDirectory: String) throws(FlagError) -> [String] {
    try refuseProduction()
    var flags = [
      "data-dir": dataDirectory, "unsafe-no-fsync": "true", "volume-grace-period": "0",
      "listen-kube-urls": try APIServerSpellings.listenURL(
        host: text("bind-address"), port: text("secure-port")),
      "cipher-suites": text("tls-cipher-suites"),
      "log-format": try choice(
        "logging-format", ["": "console", "text": "console", "json": "json"]),
      "tls-min-version": try choice(
        "tls-min-version", ["": "TLS1.2", "VersionTLS12": "TLS1.2", "VersionTLS13": "TLS1.3"]),
    ]
    for name in APIServerFlags.shared where !text(name).isEmpty { flags[name] = text(name) }
    if try APIServerFeatureGates.callWebhooksForReviews(list("feature-gates")) {
      flags["feature-gates"] = "\(APIServerFeatureGates.exemptsReviews)=false"
    }
    // Defaults must not count as given, because they would exclude the files' settings.
    if given["anonymous-auth"] == nil, given["authentication-config"] != nil {
      flags["anonymous-auth"] = nil
    }
    if given["authorization-mode"] == nil, flags["authorization-config"] != nil {
      flags["authorization-mode"] = nil
    }
    (flags["enable-admission-plugins"], flags["disable-admission-plugins"]) = try admissionPlugins()
    return flags.sorted(by: <).map { "--\($0)=\($1)" }
  }

  /// Returns the member's settings. `values` are those of `memberArguments`.
  func settings(_ values: FlagValues) throws(FlagError) -> ServerSettings {
    var settings = try ServerSettings(values)
    settings.clientURLs = []
    if settings.kubernetesAccess.anonymous == .restricted {
      settings.kubernetesAccess.anonymous =
        settings.kubernetesAccess.authorization == .everyone ? .rejected : .authorized
    }
    settings.member.isTemporary = true
    // Segments are filled with zeros before use, which pays only for a log that is synced.
    settings.member.logSegmentBytes = 1 << 20
    if !values.isGiven("kube-controllers") { settings.kubernetesControllers = .apiServerOnly }
    settings.standalone = StandaloneSettings(
      hasEndpoints: try choice(
        "endpoint-reconciler-type", ["": true, "lease": true, "none": false]),
      etcd: etcd)
    return settings
  }

  private var etcd: UnusedEtcd? {
    func file(_ name: String) -> String? { text(name).isEmpty ? nil : text(name) }
    if list("etcd-servers").isEmpty { return nil }
    let tls = Configuration.TLS(
      authorityFile: file("etcd-cafile"), certificateFile: file("etcd-certfile"),
      keyFile: file("etcd-keyfile"))
    var store = Configuration(endpoints: list("etcd-servers"), tls: tls)
    store.encryptsWithoutScheme = tls.authorityFile != nil || tls.certificateFile != nil
    return UnusedEtcd(store, prefix: text("etcd-prefix"))
  }

  /// Returns the values of `--enable-admission-plugins` and `--disable-admission-plugins` for the member.
  private func admissionPlugins() throws(FlagError) -> (String, String) {
    var (enabled, disabled) = (list("enable-admission-plugins"), list("disable-admission-plugins"))
    // Unlike a member, kube-apiserver runs NodeRestriction only on request.
    var optional = [AdmissionPluginName.nodeRestriction]
    if given["admission-control"] != nil {
      guard enabled.isEmpty, disabled.isEmpty else {
        throw FlagError(
          description:
            "--admission-control cannot be combined with --enable-admission-plugins or --disable-admission-plugins"
        )
      }
      (enabled, optional) = (list("admission-control"), AdmissionPluginName.allCases)
    }
    disabled += optional.map { String($0.rawValue) }.filter { !enabled.contains($0) }
    return (enabled.joined(separator: ","), disabled.joined(separator: ","))
  }

  private func choice<Choice>(_ name: String, _ choices: [String: Choice]) throws(FlagError)
    -> Choice
  {
    if let choice = choices[text(name)] { return choice }
    let names = choices.keys.filter { !$0.isEmpty }.sorted().joined(separator: " and ")
    throw FlagError(description: "--\(name)=\(text(name)) is not supported; only \(names) are")
  }

  static var help: String {
    func section(_ title: String, _ flags: [String]) -> String {
      "\n\(title):\n" + flags.sorted().map { "  \($0)\n" }.joined()
    }
    return """
      This is Keelson, started under the name kube-apiserver. It serves the Kubernetes API for tests, from a
      temporary store that is deleted when it stops. It keeps nothing in --etcd-servers, and refuses to start
      if that etcd holds a cluster, or if the flags are those of a real cluster.

      Usage:
        kube-apiserver [flags]

      Environment:
        KEELSON_KUBE_CONTROLLERS  Controllers to run, such as * or garbagecollector,namespace. Default: none.
        KEELSON_LOG_LEVEL         debug, info, warn or error.

      """
        + section(
          "Flags with the meaning that they have in kube-apiserver",
          (APIServerFlags.shared + APIServerFlags.translated).map { "--\($0)" })
        // envtest passes --insecure-port if the help lists it.
        + section(
          "Flags with one possible value",
          APIServerFlags.fixed.filter { $0.key != "insecure-port" }.map { "--\($0)=\($1)" })
        + section("Flags without effect", APIServerFlags.idle.map { "--\($0): \($1)" })
        + "\nAll other flags are refused.\n"
  }
}
