internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives

struct APIServiceStrategy: SubresourceStrategy {
  typealias Object = APIService

  static let traits = KindTraits {
    $0.nameRule = .pathSegment
    $0.finalizerDomains = .optional
    $0.statusWritesMetadata = false
    $0.allowsUnconditionalUpdate = false
  }

  func prepareForCreate(_ api: inout APIService, now: ByteString) {
    guard api.spec.service == nil else { return }
    let condition = APIServiceCondition {
      ($0.type, $0.status, $0.lastTransitionTime) = ("Available", "True", now)
      ($0.reason, $0.message) = ("Local", "Local APIServices are always available")
    }
    api.status.conditions = [condition]
  }

  func validateStatus(of api: APIService, _ checker: inout RuleChecker) {
    checker.each(\.status.conditions, of: api) {
      $0.check(\.status, of: $2, .alwaysOneOf(["True", "False", "Unknown"]))
    }
  }

  static let typeRules: [TypeRule] = [.check(APIServiceSpec.self) { $0.checkAPIService($1) }]
}

extension RuleChecker {
  mutating func checkAPIService(_ spec: APIServiceSpec) {
    let (group, version) = (spec.group, spec.version)
    if root.metadata.name != "\(version).\(group)" {
      outside { checker in
        checker.invalid(
          \.metadata.name, of: APIService(checker.root),
          "must be `spec.version+\".\"+spec.group`: \"\(version).\(group)\"")
      }
    }
    if version != "v1" {
      require(\.group, of: spec, "only v1 may have an empty group and it better be legacy kube")
    }
    check(\.group, of: spec, .subdomain)
    invalid(\APIServiceSpec.version, version, NameRules.errorMessages(label1035: version))
    let bounds: [(APIServiceSpec.Field, Int64)] = [
      (\.groupPriorityMinimum, 20_000), (\.versionPriority, 1_000),
    ]
    for (field, most) in bounds where !(1...most).contains(spec.number(field)) {
      invalid(field, spec.number(field).raw, "must be positive and less than \(most)")
    }
    ifSet(\.service, of: spec) { checker, service in
      checker.require(\.namespace, \.name, of: service)
      checker.checkBackendPort(of: service.as(ServiceReference.self))
    }
    let isLocal = spec.service == nil
    if isLocal, let bundle = spec[\.caBundle]?.string {
      let size = "\(Base64.decoded(bundle)?.count ?? 0) bytes"
      invalid(\APIServiceSpec.caBundle, size, ["local APIServices may not have a caBundle"])
    }
    if spec.insecureSkipTLSVerify, isLocal || spec[\.caBundle] != nil {
      invalid(
        \.insecureSkipTLSVerify, of: spec,
        isLocal
          ? "local APIServices may not have insecureSkipTLSVerify"
          : "may not be true if caBundle is present")
    }
  }
}

extension APIServiceStrategy: TableStrategy {
  static let cells: [ByteString: CellOf<APIService>] = [
    "Service": { api, _ in api.spec.service.map { "\($0.namespace)/\($0.name)" } ?? "Local" },
    "Available": { api, _ in
      let condition = api.status.conditions.first { $0.type == "Available" }
      guard let condition else { return "Unknown" }
      return condition.status == "True" ? "True" : "\(condition.status) (\(condition.reason))"
    },
  ]
}
