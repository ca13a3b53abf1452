internal import APIMachinery
internal import Documents

/// What rules of a pod's parts need to know of the pod.
struct PodScope {
  /// The names of its volumes.
  var volumes: Set<String> = []
  var graceSeconds: Int64 = 30
  /// What the list of containers is that is being checked.
  var list = ""
}

extension RuleChecker {
  /// The rule that a complaint is about.
  static func rule(at field: String, in schema: Value) -> Value {
    var value = schema
    for step in FieldError.steps(of: field).dropLast() {
      if let elements = value.elements {
        guard let index = Int(step), elements.indices.contains(index) else { return .emptyObject }
        value = elements[index]
      } else {
        value = value[step] ?? .emptyObject
      }
    }
    return value
  }

  /// Pods that somebody keeps running start again whenever they end.
  mutating func checkLongRunningPods(_ template: Value?) {
    let spec = template?["spec"]
    if let policy = spec?["restartPolicy"], policy != "Always" {
      unsupported("template.spec.restartPolicy", policy, ["Always"])
    }
    if spec?["activeDeadlineSeconds"] != nil {
      forbidden(
        "template.spec.activeDeadlineSeconds",
        "activeDeadlineSeconds in ReplicaSet is not Supported")
    }
  }

  /// Where something outside of the API server is called.
  mutating func checkClientConfig(_ client: Value, at field: String) {
    let address = client["url"]?.text
    if (address == nil) == (client["service"] == nil) {
      return required(field, "exactly one of url or service is required")
    }
    guard let address else { return }
    let scheme = address.prefix { $0 != ":" }
    if scheme != "https" || !address.hasPrefix("https://") {
      invalid(
        "\(field).url", .string(String(scheme)),
        "'https' is the only allowed URL scheme; desired format: https://host[/path]")
    } else if address.contains(where: { "?#@".contains($0) }) {
      invalid("\(field).url", .string(address), "must have no user, query or fragment")
    }
  }
}
