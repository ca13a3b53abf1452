internal import APIMachinery
internal import Documents

struct APIServiceStrategy: ResourceStrategy {
  var kinds: [String] { ["apiregistration.k8s.io/APIService"] }
  var statusWritesMetadata: Bool { false }
  var allowsUnconditionalUpdate: Bool { false }
  var cells: [String: Cell] { Cells.apiServiceCells }

  var typeRules: TypeChecks { ["apiregistration.v1.APIServiceSpec": { $0.checkAPIService($1) }] }
}

extension RuleChecker {
  mutating func checkAPIService(_ spec: Value) {
    let group = spec["group"]?.string ?? ""
    let version = spec["version"]?.string ?? ""
    if root[path: "metadata", "name"]?.string != "\(version).\(group)" {
      outside { checker in
        checker.invalid(
          "metadata.name", checker.root[path: "metadata", "name"],
          "must be `spec.version+\".\"+spec.group`: \"\(version).\(group)\"")
      }
    }
    let bounds: [(field: String, most: Int64)] = [
      ("groupPriorityMinimum", 20_000), ("versionPriority", 1_000),
    ]
    for bound in bounds {
      let priority = spec[bound.field]?.integerValue ?? 0
      if priority <= 0 || priority > bound.most {
        invalid(bound.field, .integer(priority), "must be positive and less than \(bound.most)")
      }
    }
    if let service = spec["service"] {
      for field in ["namespace", "name"] where Value.isMissing(service[field]) {
        required("service.\(field)")
      }
    }
    if spec["insecureSkipTLSVerify"] == .bool(true), spec["caBundle"] != nil {
      invalid("insecureSkipTLSVerify", true, "may not be true if caBundle is present")
    }
  }
}

extension Cells {
  fileprivate static let apiServiceCells: [String: Cell] = [
    "Service": { object, _ in
      guard let service = object[path: "spec", "service"] else { return "Local" }
      return service.string("namespace") + "/" + service.string("name")
    },
    "Available": { object, _ in
      let conditions = object.list("status", "conditions")
      guard let condition = conditions.first(where: { $0.string("type") == "Available" }) else {
        return "Unknown"
      }
      let status = condition.string("status")
      return status == "True" ? status : "\(status) (\(condition.string("reason")))"
    },
  ]
}
