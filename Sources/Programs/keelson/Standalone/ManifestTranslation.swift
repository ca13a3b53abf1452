internal import Glibc
internal import KeelsonCommandRuntime
internal import KeelsonDocuments
internal import KeelsonObjectPrinting
internal import KeelsonPrimitives

/// The flags of a member that replaces a kube-apiserver, and all settings that have no counterpart.
///
/// `keelsonctl kube preflight --apiserver-manifest` runs this, so that the member's own parser decides.
struct ManifestTranslation {
  static let command = "translate-apiserver-manifest"

  private var flags: [String: String] = [:]
  private var problems: [String] = []
  private var warnings: [String] = []
  private var storeFlags: [String] = []

  /// The lists whose items are checked one by one.
  private static let lists = [
    "authorization-mode", "cipher-suites", "disable-admission-plugins", "enable-admission-plugins",
    "feature-gates", "runtime-config",
  ]
  /// The items that work only together with another item or flag.
  private static let dependentItems = ["ABAC", "EventRateLimit", "Node", "Webhook"]
  /// The flags that are checked together, by the prefixes of their names. A member stops at its first
  /// error, so one check of all flags would hide the problems of the other groups.
  private static let groups = [
    ["admission-control-", "disable-admission-", "enable-admission-"],
    ["anonymous-auth", "authentication-", "oidc-", "service-account-issuer"],
    ["audit-"],
    ["authorization-"],
  ]
  /// The other flags whose values can be checked without further flags.
  private static let independent = [
    "advertise-address", "event-ttl", "kubelet-preferred-address-types",
    "kubelet-timeout", "service-account-jwks-uri", "service-account-max-token-expiration",
    "service-cluster-ip-range",
    "service-node-port-range", "tls-min-version",
  ]

  /// Prints the translation, or else one line that begins with `error: `.
  static func main(_ path: String) {
    let lines: [String]
    do {
      let text = try ConfigurationFile.bytes(of: path, flag: "apiserver-manifest")
      lines = ManifestTranslation(try APIServerManifest(text, at: path)).lines
    } catch let error as KeelsonDocuments.SyntaxError {
      lines = ["error: \(path):\(error.position): \(error.message)"]
    } catch {
      lines = ["error: \(error)"]
    }

    for line in lines {
      print(TerminalText.printable(ByteString(line)))
    }
  }

  init(_ manifest: APIServerManifest) {
    let given = Self.withDefaults(manifest.flags)
    for (name, value) in given.sorted(by: <) {
      if value.contains("$(") {
        problems.append("--\(name)=\(value) uses a variable of the pod: put its value in the file")
      } else if FlagDefinition.named(name) != nil {
        add(name, value)
      } else if APIServerSpellings.contains(name) {
        translate(name, value, among: given)
      } else {
        omit(name, value)
      }
    }

    for prefixes in Self.groups {
      checkTogether(flags.filter { prefixes.contains(where: $0.key.hasPrefix) })
    }
  }

  var lines: [String] {
    var lines = ["Flags for each member, besides those of its store:"]
    lines += flags.sorted(by: <).map { "  --\($0)=\(ShellWord.quoted($1))" }
    lines += problems.map { "problem: \($0)" }
    lines += warnings.map { "warning: \($0)" }
    if !storeFlags.isEmpty {
      lines.append(
        "note: a member is its own store, and needs no " + storeFlags.joined(separator: ", "))
    }
    lines.append(
      "note: paths are those inside the pod. Keys, certificates, the token file and the path of the"
        + " audit log were not checked")
    return lines
  }

  /// Adds the defaults of kube-apiserver that are not those of a member.
  private static func withDefaults(_ flags: [String: String]) -> [String: String] {
    var defaults = APIServerFlags.defaults
    if flags["authorization-config"] != nil { defaults["authorization-mode"] = nil }
    if let path = flags["authentication-config"], mayConfigureAnonymous(path) {
      defaults["anonymous-auth"] = nil
    }

    var all = flags.merging(defaults) { given, _ in given }
    let plugins = ["enable-admission-plugins", "disable-admission-plugins", "admission-control"]
    if !plugins.contains(where: { all[$0]?.contains("NodeRestriction") == true }) {
      all["disable-admission-plugins", default: ""] += ",NodeRestriction"
    }
    return all
  }

  /// If the file is silent, kube-apiserver still admits anonymous requests, which `kubeadm join` needs.
  private static func mayConfigureAnonymous(_ path: String) -> Bool {
    do throws(FlagError) {
      let values = try FlagValues(["--authentication-config=\(path)"], environment: [:])
      return try AuthenticationFile(values, besides: [])?.anonymous != nil
    } catch { return true }
  }

  private mutating func translate(_ name: String, _ value: String, among given: [String: String]) {
    // The address is translated together with the port.
    if name == "bind-address" { return }
    // As a retention, 0 would let the store fill up, and 5m would cut the history for a recovery.
    if name == "etcd-compaction-interval" { return omit(name, value) }
    // Without TLS 1.2, kube-apiserver ignores the suites, and a member refuses them.
    if name == "tls-cipher-suites", given["tls-min-version"] == "VersionTLS13" { return }

    var group = [name: value]
    if name == "secure-port" { group["bind-address"] = given["bind-address"] }

    guard let own = try? APIServerSpellings.translated(group) else { return omit(name, value) }
    for (name, value) in own { add(name, value) }
  }

  /// Takes as much of a member's flag as the member would accept.
  private mutating func add(_ name: String, _ value: String) {
    if Self.lists.contains(name) {
      let items = value.split(separator: ",").map(String.init).filter {
        Self.dependentItems.contains($0) || check(name, $0, inDepth: true)
      }
      if !items.isEmpty { flags[name] = items.joined(separator: ",") }
    } else if check(name, value, inDepth: Self.independent.contains(name)) {
      flags[name] = value
    }
  }

  /// Returns whether a member accepts a flag, and records the problem otherwise.
  /// - Parameter inDepth: whether the value is interpreted, and not only its type checked.
  private mutating func check(_ name: String, _ value: String, inDepth: Bool) -> Bool {
    do throws(FlagError) {
      let values = try Self.memberValues([name: value])
      if inDepth { _ = try ServerSettings(values) }
      warnings += values.notices.map { "\($0.flag) has no effect: \($0.reason)" }
      return true
    } catch {
      problems.append(error.description)
      return false
    }
  }

  /// Records a problem if a member refuses a combination of flags, or one of their files.
  /// The flags are printed in any case, because a member without them could allow more.
  private mutating func checkTogether(_ group: [String: String]) {
    let files = group.filter { $0.key.hasSuffix("-file") || $0.key.hasSuffix("-config") }
    let unreadable = files.filter { unsafe !$0.value.isEmpty && access($0.value, R_OK) != 0 }
    for (name, path) in unreadable.sorted(by: <) {
      warnings.append(
        "--\(name): \(path) cannot be read here, so it and the related flags were not checked")
    }
    guard unreadable.isEmpty else { return }

    var group = group
    // Parsing opens the audit log, and the check must create no file.
    if group["audit-log-path"]?.isEmpty == false { group["audit-log-path"] = "-" }

    do throws(FlagError) {
      _ = try ServerSettings(Self.memberValues(group))
    } catch {
      problems.append(error.description)
    }
  }

  private static func memberValues(_ flags: [String: String]) throws(FlagError) -> FlagValues {
    let arguments = ["--listen-kube-urls=https://127.0.0.1:6443"] + flags.map { "--\($0)=\($1)" }
    return try FlagValues(arguments, environment: [:])
  }

  private mutating func omit(_ name: String, _ value: String) {
    let hint = APIServerFlagHints.hint(for: name) ?? "Keelson does not know this flag"
    let text = "--\(name)=\(value) has no counterpart: \(hint)"
    if name == "etcd-servers-overrides" {
      let loss = "--\(name): the objects in those other stores are not checked or moved"
      // Events expire anyway, but other objects would look deleted.
      if value.split(separator: ",").allSatisfy({
        $0.hasPrefix("/events#") || $0.hasPrefix("events.k8s.io/events#")
      }) {
        warnings.append(loss)
      } else {
        problems.append(loss)
      }
    } else if hint == APIServerFlagHints.ownStore {
      storeFlags.append("--\(name)")
    } else if hint.hasPrefix("remove it") {
      warnings.append(text)
    } else {
      problems.append(text)
    }
  }
}
