internal import APIMachinery
internal import Documents
internal import Primitives

struct APIServiceStrategy: UntypedStrategy {
  var kinds: [ByteString] { ["apiregistration.k8s.io/APIService"] }
  var nameRule: NameRules.Rule { .pathSegment }
  var finalizerDomains: FinalizerDomains { .optional }
  var statusWritesMetadata: Bool { false }
  var allowsUnconditionalUpdate: Bool { false }
  var cells: [ByteString: Cell] { Cells.apiServiceCells }

  func prepareForCreate(_ object: inout Value.Object, now: Value) {
    guard object["spec"]?["service"] == nil else { return }
    let condition: Value.Object = [
      "type": "Available", "status": "True", "lastTransitionTime": now, "reason": "Local",
      "message": "Local APIServices are always available",
    ]
    setStatus(&object, "conditions", .array([.object(condition)]))
  }

  func validateStatus(of object: Value) -> [FieldError] {
    RuleChecker.collect(object) { checker in
      checker.ifSet("status", of: object) { checker, status in
        checker.each("conditions", of: status) {
          $0.check($2["status"], .alwaysOneOf(["True", "False", "Unknown"]), at: "status")
        }
      }
    }
  }

  var typeChecks: TypeChecks { ["apiregistration.v1.APIServiceSpec": { $0.checkAPIService($1) }] }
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
    if group.isEmpty, version != "v1" {
      required("group", "only v1 may have an empty group and it better be legacy kube")
    }
    check(spec["group"], .subdomain, at: "group")
    invalid("version", version, NameRules.errorMessages(label1035: version))
    let bounds: [(field: ByteString, most: Int64)] = [
      ("groupPriorityMinimum", 20_000), ("versionPriority", 1_000),
    ]
    for bound in bounds {
      let priority = spec[bound.field]?.integerValue ?? 0
      if priority <= 0 || priority > bound.most {
        invalid(bound.field, .integer(priority), "must be positive and less than \(bound.most)")
      }
    }
    ifSet("service", of: spec) { checker, service in
      checker.checkMembers(of: service, ["namespace": .present, "name": .present])
      checker.checkBackendPort(of: service)
    }
    let isLocal = spec["service"] == nil
    if isLocal, let bundle = spec["caBundle"]?.string {
      let size = "\(Base64.decoded(bundle)?.count ?? 0) bytes"
      invalid("caBundle", size, ["local APIServices may not have a caBundle"])
    }
    if spec["insecureSkipTLSVerify"] == true, isLocal || spec["caBundle"] != nil {
      invalid(
        "insecureSkipTLSVerify", true,
        isLocal
          ? "local APIServices may not have insecureSkipTLSVerify"
          : "may not be true if caBundle is present")
    }
  }
}

extension Cells {
  fileprivate static let apiServiceCells: [ByteString: Cell] = [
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
