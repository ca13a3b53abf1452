internal import KeelsonCEL
internal import KeelsonDocuments
internal import KeelsonPrimitives

/// A parsed `apiserver.config.k8s.io/v1` EncryptionConfiguration.
///
/// Source: https://kubernetes.io/docs/tasks/administer-cluster/encrypt-data.
struct EncryptionConfiguration {
  /// One key of a provider.
  enum Key {
    case identity
    case local(LocalProvider, name: ByteString, secret: Bytes)
    case kms(KMSPlugin.Settings)
  }

  enum LocalProvider: ByteString, CaseIterable {
    case aescbc, aesgcm, secretbox

    var keySizes: [Int] { self == .secretbox ? [32] : [16, 24, 32] }
  }

  /// The keys of each resource, in order. The first rule that matches counts. Its first key writes, and all read.
  private(set) var rules: [(resource: ResourcePattern, keys: [Key])] = []
  private var kmsNames: Set<ByteString> = []

  private static let apiVersion = "apiserver.config.k8s.io/v1"

  /// Parses YAML or JSON. No error message quotes a key.
  init(_ text: Bytes) throws(SyntaxError) {
    var reader = DocumentReader(text)
    let document = try reader.next()
    // kube-apiserver also accepts the older name, which Talos writes.
    let kinds = [[Self.apiVersion, "EncryptionConfiguration"], ["v1", "EncryptionConfig"]]
    guard let document,
      kinds.contains([document["apiVersion"]?.string ?? "", document["kind"]?.string ?? ""])
    else {
      throw SyntaxError(.start, "an EncryptionConfiguration of \(Self.apiVersion) is expected")
    }
    if let other = try reader.next(), !other.isNull {
      throw SyntaxError(other.position, "one document is expected, and there are several")
    }
    _ = try StrictFields(document, "the configuration", ["apiVersion", "kind", "resources"])
    for entry in try Self.list("resources", in: document) { try add(entry) }
  }

  /// Returns the elements of a list that must not be empty.
  private static func list(_ name: ByteString, in node: SourceNode) throws(SyntaxError)
    -> [SourceNode]
  {
    guard let elements = node[name]?.elements, !elements.isEmpty else {
      throw SyntaxError(
        node[name]?.position ?? node.position, "\(name) must be a list with at least one element")
    }
    return elements
  }

  private static func text(_ name: ByteString, in node: SourceNode) throws(SyntaxError)
    -> ByteString
  {
    guard let text = node[name]?.string, !text.isEmpty else {
      throw SyntaxError(
        node[name]?.position ?? node.position, "\(name) is required, and must be a string")
    }
    return text
  }

  private mutating func add(_ entry: SourceNode) throws(SyntaxError) {
    _ = try StrictFields(entry, "an element of resources", ["providers", "resources"])
    var keys: [Key] = []
    for provider in try Self.list("providers", in: entry) { keys += try read(provider) }
    var listed: [ResourcePattern] = []
    for node in try Self.list("resources", in: entry) {
      let resource = ResourcePattern(node.string ?? "")
      if let problem = Self.problem(with: node.string ?? "") {
        throw SyntaxError(node.position, problem)
      }
      if let other = listed.first(where: { $0.includes(resource) || resource.includes($0) }) {
        throw SyntaxError(node.position, "\(resource) overlaps with \(other) in the same list")
      }
      if let other = rules.first(where: {
        $0.resource.plural == "*" && $0.resource.includes(resource)
      }) {
        throw SyntaxError(
          node.position, "\(resource) is masked by the earlier rule \(other.resource)")
      }
      listed.append(resource)
      // As in kube-apiserver, a repeated resource gets the providers of all its entries.
      if let index = rules.firstIndex(where: { $0.resource == resource }) {
        rules[index].keys += keys
      } else {
        rules.append((resource, keys))
      }
    }
  }

  private static func problem(with name: ByteString) -> ByteString? {
    let resource = ResourcePattern(name)
    if resource.plural.isEmpty {
      return "a resource is a string such as secrets or widgets.example.com"
    }
    if name != name.lowercased() { return "\(name) must not have capital letters" }
    if name == "*" { return "use '*.' for the core group, or '*.*' for all resources" }
    if ["apiserveripinfo", "serviceipallocations", "servicenodeportallocations"].contains(name) {
      return "\(name) has no REST API, and cannot be encrypted"
    }
    switch resource.group {
    case "events.k8s.io": return "all Events are stored in the core group: use 'events'"
    case "extensions": return "the group extensions has been removed"
    case "*" where resource.plural != "*": return "a resource cannot be encrypted across groups"
    default: return nil
    }
  }

  private mutating func read(_ provider: SourceNode) throws(SyntaxError) -> [Key] {
    let names = LocalProvider.allCases.map(\.rawValue) + ["identity", "kms"]
    _ = try StrictFields(provider, "a provider", names)
    let given = provider.members?.filter { !$0.node.isNull } ?? []
    guard given.count == 1, let member = given.first else {
      throw SyntaxError(
        provider.position,
        "a provider has exactly one of \(names.joined(separator: ", ")), as in 'identity: {}'")
    }
    if member.name == "kms" { return [.kms(try kms(member.node))] }
    guard let local = LocalProvider(rawValue: member.name) else {
      _ = try StrictFields(member.node, "identity", [])
      return [.identity]
    }
    _ = try StrictFields(member.node, member.name, ["keys"])
    return try Self.list("keys", in: member.node).map { key throws(SyntaxError) in
      _ = try StrictFields(key, "a key", ["name", "secret"])
      guard let secret = Base64.decoded(Base64.unbroken(try Self.text("secret", in: key))),
        local.keySizes.contains(secret.count)
      else {
        let sizes = local.keySizes.map(ByteString.init).joined(separator: " or ")
        throw SyntaxError(
          key["secret"]?.position ?? key.position,
          "a secret of \(member.name) has \(sizes) bytes, in base64; for a new key, run 'openssl rand -base64 32'"
        )
      }
      return .local(local, name: try Self.text("name", in: key), secret: secret)
    }
  }

  private mutating func kms(_ node: SourceNode) throws(SyntaxError) -> KMSPlugin.Settings {
    guard node["apiVersion"]?.string == "v2" else {
      throw SyntaxError(node.position, "kms needs 'apiVersion: v2'; version 1 is not supported")
    }
    _ = try StrictFields(node, "kms", ["apiVersion", "endpoint", "name", "timeout"])
    let (name, endpoint) = (try Self.text("name", in: node), try Self.text("endpoint", in: node))
    guard !name.contains(":"), kmsNames.insert(name).inserted else {
      throw SyntaxError(
        node.position, "the name of a KMS provider must be unique, and have no colon")
    }
    guard endpoint.hasPrefix("unix:/"), !endpoint.hasPrefix("unix:///@") else {
      throw SyntaxError(
        node.position, "the endpoint must be unix:///PATH; abstract sockets are not supported")
    }
    let timeout = node["timeout"].flatMap { $0.isNull ? nil : $0.string ?? "" } ?? "3s"
    guard let nanoseconds = GoDuration.nanoseconds(timeout), nanoseconds > 0 else {
      throw SyntaxError(node.position, "the timeout must be a positive duration, such as 3s")
    }
    let path = "/" + endpoint.dropFirst("unix:".count).drop { $0 == "/" }
    return KMSPlugin.Settings(
      name: name, path: path, timeoutNanoseconds: min(nanoseconds, 3_600_000_000_000))
  }
}
