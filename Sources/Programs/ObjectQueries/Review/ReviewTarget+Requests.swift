package import KeelsonAPIMachinery
package import KeelsonAccessReview
package import KeelsonAuthorization
package import KeelsonCommandRuntime
internal import KeelsonDocuments
internal import KeelsonObjectSources
internal import KeelsonPrimitives
internal import KeelsonRequests
internal import KeelsonSerialization

extension ReviewTarget {
  /// Parses `RESOURCE[/NAME]`, `RESOURCE/SUBRESOURCE` or `/PATH`. A slash after the name marks it as
  /// no subresource. An empty namespace stands for all.
  package func request(_ verb: String, _ target: String, subresource: String, namespace: String)
    async throws -> (attributes: AuthorizationAttributes, type: ResourceType?, warning: String?)
  {
    if target.hasPrefix("/") {
      guard subresource.isEmpty else {
        throw Failure.badArguments("--subresource is for resources, and \(target) is a path")
      }
      return (AuthorizationAttributes(ByteString(verb), path: ByteString(target)), nil, nil)
    }
    let parts = target.split(separator: "/", maxSplits: 1, omittingEmptySubsequences: false)
    let word = String(parts[0])
    var (name, subresource) = (parts.count > 1 ? String(parts[1]) : "", subresource)
    func attributes(_ resource: String, _ group: String, in namespace: String)
      -> AuthorizationAttributes
    {
      AuthorizationAttributes(
        ByteString(verb), ByteString(resource), subresource: ByteString(subresource),
        apiGroup: ByteString(group), name: ByteString(name), namespace: ByteString(namespace))
    }

    if let type = try await type(named: ByteString(word)) {
      if subresource.isEmpty, type.subresources.contains(ByteString(name)) {
        (name, subresource) = ("", name)
      }
      if name.hasSuffix("/") { name.removeLast() }
      // A RoleBinding can allow to bind a ClusterRole in its namespace.
      let scope =
        type.isA(.namespaces) ? name : type.isNamespaced || verb == "bind" ? namespace : ""
      return (attributes(String(type.plural), String(type.group), in: scope), type, nil)
    }
    if let group = word == "*" ? "*" : Right.virtualResources[ByteString(word)] {
      let isNamespaced = word == "*" || word == "history" && verb != "recover"
      return (attributes(word, String(group), in: isNamespaced ? namespace : ""), nil, nil)
    }
    // RBAC can name any resource, but nobody has a right to a misspelt one, which looks like good news.
    let plurals = ResourceTable.kubernetes.types.map(\.plural)
    if !word.contains("."), let meant = EditDistance.nearest(ByteString(word), among: plurals).first
    {
      throw Failure.badArguments(
        "there is no kind \"\(word)\"; did you mean \(meant)? For another resource, give RESOURCE.GROUP"
      )
    }
    let words = word.split(separator: ".", maxSplits: 1).map(String.init)
    let guess = attributes(words.first ?? word, words.count > 1 ? words[1] : "", in: namespace)
    return (guess, nil, "the store knows no kind \"\(word)\"")
  }

  /// A user who may not read CRDs can still ask about their resources.
  private func type(named word: ByteString) async throws -> ResourceType? {
    do { return try await source.type(named: word) } catch is StoreFailure { return nil }
  }

  package func whoCan(
    _ verb: String, _ target: String, subresource: String, namespace: String, isIndirect: Bool,
    namesNamespace: Bool = false
  ) async throws -> ReviewReport {
    let (attributes, type, warning) = try await request(
      verb, target, subresource: subresource, namespace: namespace)
    // A chain can lead through any namespace.
    let scope = isIndirect || namespace.isEmpty ? nil : String(attributes.namespace)
    var access = try await access(in: scope, withEtcd: true)
    var report = try await access.whoCan(attributes, type: type, isIndirect: isIndirect)
    if namesNamespace, type?.isNamespaced == true, !namespace.isEmpty {
      report.notes.append("this is about the namespace \(namespace); -n or -A selects others")
    }
    if let warning { report.notes.insert(ByteString(warning), at: 0) }
    return report
  }

  package func findings() async throws -> Findings { try await access(withEtcd: true).findings() }
}

extension AccessSubject {
  package static let syntax = "A user name, group/NAME, or sa/NAMESPACE/NAME."

  package init(arguments words: [String]) throws(Failure) {
    let failure = Failure.badArguments("one subject is required. \(Self.syntax)")
    guard words.count == 1, !words[0].isEmpty else { throw failure }
    let parts = words[0].split(separator: "/", maxSplits: 1).map(String.init)
    switch parts.count == 2 ? parts[0].lowercased() : "" {
    case "user": self.init(ByteString(parts[1]))
    case "group": self.init(ByteString(parts[1]), isGroup: true)
    case "sa", "serviceaccount":
      let names = parts[1].split(separator: "/").map(String.init)
      guard names.count == 2 else { throw failure }
      self.init(account: ByteString(names[1]), in: ByteString(names[0]))
    default: self.init(ByteString(words[0]))
    }
  }
}
