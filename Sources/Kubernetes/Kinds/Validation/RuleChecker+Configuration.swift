internal import APIMachinery
internal import Documents
internal import Primitives

/// What the API server asks of data, events and nodes.
extension RuleChecker {
  /// What the contents of a ConfigMap or a Secret may have together.
  private static let dataBytesMax = 1024 * 1024

  mutating func checkConfigMap(_ map: Value) {
    let texts = map["data"]?.object?.members ?? []
    let binaries = map["binaryData"]?.object?.members ?? []
    for (field, members) in [("data", texts), ("binaryData", binaries)] {
      for member in members { checkDataKey(member.name, in: field) }
    }
    if !binaries.isEmpty {
      let names = Set(binaries.map(\.name))
      for member in texts where names.contains(member.name) {
        invalid("data[\(member.name)]", .string(member.name), "is a key of binaryData too")
      }
    }
    let bytes =
      texts.reduce(0) { $0 + ($1.value.text?.utf8.count ?? 0) }
      + binaries.reduce(0) { $0 + Base64.byteCount($1.value.text ?? "") }
    // The API has no name for the object as a whole.
    if bytes > Self.dataBytesMax { tooLong("[]", bytesMax: Self.dataBytesMax) }
  }

  private mutating func checkDataKey(_ name: String, in field: String) {
    let errorMessages = NameRules.errorMessages(dataKey: name)
    if !errorMessages.isEmpty { invalid("\(field)[\(name)]", name, errorMessages) }
  }

  /// What a Secret of a type must hold.
  private static let secretKeys: [String: [String]] = [
    "kubernetes.io/tls": ["tls.crt", "tls.key"], "kubernetes.io/ssh-auth": ["ssh-privatekey"],
    "kubernetes.io/dockerconfigjson": [".dockerconfigjson"],
    "kubernetes.io/dockercfg": [".dockercfg"],
  ]

  mutating func checkSecret(_ secret: Value) {
    let data = secret["data"]?.object ?? Value.Object()
    for member in data.members { checkDataKey(member.name, in: "data") }
    if data.members.reduce(0, { $0 + Base64.byteCount($1.value.text ?? "") }) > Self.dataBytesMax {
      tooLong("data", bytesMax: Self.dataBytesMax)
    }
    let type = secret["type"]?.text ?? ""
    for key in Self.secretKeys[type] ?? [] {
      guard let text = data[key]?.text else {
        required("data[\(key)]")
        continue
      }
      if type.hasPrefix("kubernetes.io/dockerc") { checkCredentials(text, at: "data[\(key)]") }
    }
    switch type {
    case "kubernetes.io/basic-auth" where data["username"] == nil && data["password"] == nil:
      required("data[username]")
      required("data[password]")
    case "kubernetes.io/service-account-token":
      let annotation = "kubernetes.io/service-account.name"
      if Value.isMissing(secret[path: "metadata", "annotations", annotation]) {
        required("metadata.annotations[\(annotation)]")
      }
    default: break
    }
  }

  private mutating func checkCredentials(_ text: String, at field: String) {
    guard let errorMessage = JSONErrorMessage.text(Base64.decoded(text) ?? []) else { return }
    report(.invalid, field, "Invalid value: \"<secret contents redacted>\": \(errorMessage)")
  }

  // MARK: Events

  mutating func checkCoreEvent(_ event: Value) {
    checkSubject(event, "involvedObject")
  }

  mutating func checkEvent(_ event: Value) {
    if event["eventTime"] == nil { required("eventTime") }
    let controller = event["reportingController"]?.text ?? ""
    if controller.isEmpty { required("reportingController") }
    invalid("reportingController", controller, NameRules.errorMessages(qualifiedName: controller))
    for field in ["reportingInstance", "action", "reason"] where Value.isMissing(event[field]) {
      required(field)
    }
    if event["type"] != "Normal", event["type"] != "Warning" {
      invalid("type", "", ["has invalid value: \(event["type"]?.text ?? "")"])
    }
    checkSubject(event, "regarding")
  }

  /// Events lie beside what they are about; those about the cluster lie in a few namespaces.
  private mutating func checkSubject(_ event: Value, _ field: String) {
    let own = event[path: "metadata", "namespace"]?.text ?? ""
    let namespace = event[path: field, "namespace"]
    if Value.isMissing(namespace) {
      if own != "default", own != "kube-system" {
        invalid("\(field).namespace", "", ["does not match event.namespace"])
      }
    } else if namespace?.text != own {
      invalid("\(field).namespace", namespace, "does not match event.namespace")
    }
  }

  // MARK: Nodes

  mutating func checkNode(_ node: Value) {
    var seen: Set<[Value?]> = []
    for (index, taint) in (node["taints"]?.elements ?? []).enumerated()
    where !seen.insert([taint["key"], taint["effect"]]).inserted {
      duplicate("taints[\(index)]", taint)
    }
    for (index, range) in (node["podCIDRs"]?.elements ?? []).enumerated()
    where IPRange(range.text ?? "") == nil {
      invalid("podCIDRs[\(index)]", range, IPAddressText.rangeRule)
    }
  }
}
