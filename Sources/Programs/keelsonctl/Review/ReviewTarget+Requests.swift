internal import APIMachinery
internal import AccessReview
internal import Authorization
internal import Documents
internal import ObjectSources
internal import Primitives
internal import Requests
internal import Serialization

extension ReviewTarget {
  /// The API groups of resources that exist only in roles.
  private static let pseudoResources = [
    "*": "*", "users": "", "groups": "", "uids": "authentication.k8s.io",
    "userextras": "authentication.k8s.io",
    "signers": "certificates.k8s.io", "history": "keelson.dev", "health": "keelson.dev",
  ]

  /// Parses `RESOURCE[/NAME]` or `/PATH`. An empty namespace stands for all.
  func request(_ verb: String, _ target: String, subresource: String, namespace: String)
    async throws
    -> (attributes: AuthorizationAttributes, type: ResourceType?, warning: String?)
  {
    if target.hasPrefix("/") {
      guard subresource.isEmpty else {
        throw Failure.badArguments("--subresource is for resources, and \(target) is a path")
      }
      return (AuthorizationAttributes(ByteString(verb), path: ByteString(target)), nil, nil)
    }
    let parts = target.split(separator: "/", maxSplits: 1, omittingEmptySubsequences: false)
    let (word, name) = (String(parts[0]), parts.count > 1 ? String(parts[1]) : "")
    func attributes(_ resource: String, _ group: String, in namespace: String)
      -> AuthorizationAttributes
    {
      AuthorizationAttributes(
        ByteString(verb), ByteString(resource), subresource: ByteString(subresource),
        apiGroup: ByteString(group), name: ByteString(name), namespace: ByteString(namespace))
    }

    if let type = try await type(named: ByteString(word)) {
      // A RoleBinding can allow to bind a ClusterRole in its namespace.
      let scope =
        type.isA(.namespaces) ? name : type.isNamespaced || verb == "bind" ? namespace : ""
      let isAmbiguous = subresource.isEmpty && type.subresources.contains(ByteString(name))
      let warning =
        "\"\(name)\" is taken as the object's name; for the subresource, use --subresource"
      return (
        attributes(String(type.plural), String(type.group), in: scope), type,
        isAmbiguous ? warning : nil
      )
    }
    if let group = Self.pseudoResources[word] {
      let isNamespaced = word == "*" || word == "history" && verb != "recover"
      return (attributes(word, group, in: isNamespaced ? namespace : ""), nil, nil)
    }
    let words = word.split(separator: ".", maxSplits: 1).map(String.init)
    let guess = attributes(words.first ?? word, words.count > 1 ? words[1] : "", in: namespace)
    return (guess, nil, "the store knows no kind \"\(word)\"")
  }

  /// A user who may not read CRDs can still ask about their resources.
  private func type(named word: ByteString) async throws -> ResourceType? {
    do { return try await source.type(named: word) } catch is StoreFailure { return nil }
  }

  func whoCan(_ verb: String, _ target: String, subresource: String, namespace: String) async throws
    -> ReviewReport
  {
    let (attributes, type, warning) = try await request(
      verb, target, subresource: subresource, namespace: namespace)
    var access = try await access(in: String(attributes.namespace), withEtcd: true)
    var report = try await access.whoCan(attributes, type: type)
    if let warning { report.notes.insert(ByteString(warning), at: 0) }
    return report
  }

  func findings() async throws -> ReviewReport {
    var access = try await access(withEtcd: true)
    return try await access.findings()
  }
}

extension AccessSubject {
  static let syntax = "A user name, group/NAME, or sa/NAMESPACE/NAME."

  init(arguments words: [String]) throws(Failure) {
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
