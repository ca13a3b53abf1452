public import KeelsonAPIMachinery
internal import KeelsonAPITypes
public import KeelsonDocuments
public import KeelsonPrimitives

/// The default RBAC roles and bindings of every cluster.
public enum BootstrapPolicy {
  public struct Item: Sendable {
    public var type: ResourceType
    public var namespace: ByteString?
    public var object: Value

    public var key: Bytes {
      type.key(namespace: namespace, name: object.metadata.text(\.name))
    }
  }

  public static let group = "rbac.authorization.k8s.io"

  public static let automatic = "rbac.authorization.kubernetes.io/autoupdate"

  /// The ClusterRole with which a team reads its history, and undoes what it could change anyway.
  package static let historyReader: ByteString = "keelson:history-reader"

  public static let items = roles + ownRoles + bindings

  /// Keelson's own roles, which are bound to no one.
  private static var ownRoles: [Item] {
    let rules: [(ByteString, PolicyRule)] = [
      (
        "keelson:list-visible",
        PolicyRule(verbs: [Visibility.verb], apiGroups: ["*"], resources: ["*"])
      ),
      (
        historyReader,
        PolicyRule(verbs: ["read"], apiGroups: ["keelson.dev"], resources: ["history"])
      ),
    ]
    return rules.map { name, rule in
      item("roles", name[...], ClusterRole { $0.rules.values = [rule.value] })
    }
  }

  private static func item(
    _ kind: ByteString, _ title: ByteSubstring, labels: [ByteString] = [],
    _ members: some ObjectView
  ) -> Item {
    let parts = title.split(separator: "/").map(ByteString.init)
    let isNamespaced = parts.count == 2
    var all: MapView<ByteString> = ["kubernetes.io/bootstrapping": "rbac-defaults"]
    for label in labels { all["\(group)/\(label)"] = "true" }
    var object = members.raw
    object.metadata = ObjectMeta {
      ($0.name, $0.labels, $0.annotations) = (parts[parts.count - 1], all, [automatic: "true"])
    }
    return Item(
      type: .builtIn((isNamespaced ? "" : "cluster") + kind),
      namespace: isNamespaced ? parts[0] : nil, object: object)
  }

  public static var roles: [Item] { roles(in: roleText) }

  private static func roles(in text: ByteString) -> [Item] {
    var roles: [Item] = []
    for line in text.split(separator: "\n") {
      let words = line.split(separator: " ")
      if line.first == " " {
        let last = roles.count - 1
        let role = ClusterRole(roles[last].object)
        roles[last].object = role.changed { $0.rules.values.append(rule(words).value) }.raw
        continue
      }
      var members = ClusterRole()
      if let mark = words.first(where: { $0.first == "<" }) {
        let selector = MetaV1LabelSelector {
          $0.matchLabels["\(group)/\(mark.dropFirst())"] = "true"
        }
        members.aggregationRule = AggregationRule { $0.clusterRoleSelectors = [selector] }
      }
      let labels = words.filter { $0.first == ">" }.map { ByteString($0.dropFirst()) }
      roles.append(item("roles", words[0], labels: labels, members))
    }
    return roles
  }

  private static func rule(_ words: [ByteSubstring]) -> PolicyRule {
    func list(_ index: Int) -> [ByteString] {
      words.count > index ? words[index].split(separator: ",").map(ByteString.init) : []
    }
    if words.count == 2 { return PolicyRule(verbs: list(0), nonResourceURLs: list(1)) }
    return PolicyRule(
      verbs: list(0), apiGroups: list(1).map { $0 == "core" ? "" : $0 }, resources: list(2),
      resourceNames: list(3))
  }

  public static var bindings: [Item] { bindings(in: bindingText) }

  private static func bindings(in text: ByteString) -> [Item] {
    text.split(separator: "\n").map { line in
      let words = line.split(separator: " ")
      var members = ClusterRoleBinding()
      members.roleRef = RoleRef {
        ($0.apiGroup, $0.kind, $0.name) = (group, ByteString(words[1]), ByteString(words[2]))
      }
      members.subjects = ListView(words.dropFirst(3).map(subject))
      return item("rolebindings", words[0], members)
    }
  }

  private static func subject(_ word: ByteSubstring) -> Subject {
    let parts = word.split(separator: ":", maxSplits: 1).map(ByteString.init)
    var subject = Subject { ($0.kind, $0.name) = (parts[0], parts[1]) }
    if parts[0] == "ServiceAccount" {
      let account = parts[1].split(separator: "/").map(ByteString.init)
      (subject.namespace, subject.name) = (account[0], account[1])
    } else {
      subject.apiGroup = group
    }
    return subject
  }
}
