public import APIMachinery
public import Documents
public import Primitives

/// The default RBAC roles and bindings of every cluster.
public enum BootstrapPolicy {
  public struct Item: Sendable {
    public var type: ResourceType
    public var namespace: ByteString?
    public var object: Value

    public var key: Bytes {
      type.key(namespace: namespace, name: object.string("metadata", "name"))
    }
  }

  public static let group = "rbac.authorization.k8s.io"

  public static let automatic = "rbac.authorization.kubernetes.io/autoupdate"

  public static let items = roles + bindings

  private static func item(
    _ kind: ByteString, _ title: ByteSubstring, labels: [ByteString] = [], _ members: Value.Object
  ) -> Item {
    let parts = title.split(separator: "/").map(ByteString.init)
    let isNamespaced = parts.count == 2
    var all: Value.Object = ["kubernetes.io/bootstrapping": "rbac-defaults"]
    for label in labels { all["\(group)/\(label)"] = "true" }
    let metadata: Value.Object = [
      "name": .string(parts[parts.count - 1]), "labels": .object(all),
      "annotations": .object([automatic: "true"]),
    ]
    var object = members
    object["metadata"] = .object(metadata)
    return Item(
      type: .builtIn((isNamespaced ? "" : "cluster") + kind),
      namespace: isNamespaced ? parts[0] : nil, object: .object(object))
  }

  public static var roles: [Item] {
    var roles: [Item] = []
    for line in roleText.split(separator: "\n") {
      let words = line.split(separator: " ")
      if line.first == " " {
        let last = roles.count - 1
        let rules = roles[last].object.list("rules") + [rule(words).value]
        roles[last].object = roles[last].object.with("rules", .array(rules))
        continue
      }
      var members = Value.Object()
      if let mark = words.first(where: { $0.first == "<" }) {
        let labels = Value.object(["\(group)/\(mark.dropFirst())": "true"])
        members["aggregationRule"] = .object([
          "clusterRoleSelectors": .array([.object(["matchLabels": labels])])
        ])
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

  public static var bindings: [Item] {
    bindingText.split(separator: "\n").map { line in
      let words = line.split(separator: " ")
      let role: Value.Object = [
        "apiGroup": .string(group), "kind": .string(ByteString(words[1])),
        "name": .string(ByteString(words[2])),
      ]
      let subjects = words.dropFirst(3).map(subject)
      var members: Value.Object = ["roleRef": .object(role)]
      if !subjects.isEmpty { members["subjects"] = .array(subjects) }
      return item("rolebindings", words[0], members)
    }
  }

  private static func subject(_ word: ByteSubstring) -> Value {
    let parts = word.split(separator: ":", maxSplits: 1).map(ByteString.init)
    var subject: Value.Object = ["kind": .string(parts[0]), "name": .string(parts[1])]
    if parts[0] == "ServiceAccount" {
      let account = parts[1].split(separator: "/").map(ByteString.init)
      subject["namespace"] = .string(account[0])
      subject["name"] = .string(account[1])
    } else {
      subject["apiGroup"] = .string(group)
    }
    return .object(subject)
  }
}
