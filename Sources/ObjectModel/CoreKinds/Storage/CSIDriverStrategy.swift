internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives

struct CSIDriverStrategy: ResourceStrategy {
  typealias Object = CSIDriver

  static let traits = KindTraits {
    $0.allowsUnconditionalUpdate = false
    $0.returnsDeletedObject = true
  }

  /// A new CSIDriver has no generation, but updates are counted.
  func prepareForUpdate(_ driver: inout CSIDriver, from old: CSIDriver, now: ByteString) {
    if driver.spec != old.spec { incrementGeneration(of: &driver, from: old) }
  }

  func validateUpdate(from old: CSIDriver, to new: CSIDriver, _ checker: inout RuleChecker) {
    // kube-apiserver misspells the first field in its error.
    let field = \CSIDriver.spec.attachRequired
    checker.immutable("\(\CSIDriver.spec).attachedRequired", from: old[field], to: new[field])
    checker.immutable(\.spec.volumeLifecycleModes, of: old, and: new)
  }

  func warnings(for driver: CSIDriver, replacing old: CSIDriver?) -> [ByteString] {
    guard !driver.spec.tokenRequests.isEmpty, driver.spec.tokenRequests != old?.spec.tokenRequests,
      driver.spec.serviceAccountTokenInSecrets == nil
    else { return [] }
    return [
      "spec.serviceAccountTokenInSecrets is unset; if supported by this CSI driver, set to true to "
        + "prevent possible logging of tokens in volume attributes"
    ]
  }

  static let typeRules: [TypeRule] = [
    .defaults(
      CSIDriverSpec.self,
      values: [
        \.attachRequired: true, \.podInfoOnMount: false, \.storageCapacity: false,
        \.fsGroupPolicy: "ReadWriteOnceWithFSType", \.requiresRepublish: false,
        \.volumeLifecycleModes: .array(["Persistent"]), \.seLinuxMount: false,
        \.preventPodSchedulingIfMissing: false,
      ]),
    .fields(StorageV1TokenRequest.self, rules: [\.audience: .custom]),
    .fields(
      CSIDriverSpec.self,
      rules: [
        \.fsGroupPolicy: .alwaysOneOf(["File", "None", "ReadWriteOnceWithFSType"]),
        \.volumeLifecycleModes: .listOf(["Persistent", "Ephemeral"]),
      ]),
    .check(CSIDriverSpec.self) { $0.checkCSIDriver($1) },
  ]
}

extension RuleChecker {
  fileprivate mutating func checkCSIDriver(_ spec: CSIDriverSpec) {
    var audiences: Set<ByteString> = []
    each(\.tokenRequests, of: spec) { checker, _, request in
      guard audiences.insert(request.audience).inserted else {
        return checker.duplicate(\StorageV1TokenRequest.audience, request.audience.raw)
      }
      checker.ifSet(\.expirationSeconds, of: request) { $0.checkTokenLifetime($1, at: "") }
    }
    check(
      \.nodeAllocatableUpdatePeriodSeconds, of: spec, min: 10,
      "must be greater than or equal to 10 seconds")
    let secrets = \CSIDriverSpec.serviceAccountTokenInSecrets
    if spec[secrets] != nil, spec.tokenRequests.isEmpty {
      invalid(secrets, of: spec, "\(secrets) is set but no tokenRequests are specified")
    }
  }
}

extension CSIDriverStrategy: TableStrategy {
  static let cells: [ByteString: CellOf<CSIDriver>] = [
    "AttachRequired": { driver, _ in ByteString(driver.spec.attachRequired ?? true) },
    "PodInfoOnMount": { driver, _ in ByteString(driver.spec.podInfoOnMount ?? false) },
    "StorageCapacity": { driver, _ in ByteString(driver.spec.storageCapacity ?? false) },
    "TokenRequests": { driver, _ in
      let audiences = driver.spec.tokenRequests.map(\.audience)
      return audiences.isEmpty ? Cells.unset : audiences.joined(separator: ",")
    },
    "RequiresRepublish": { driver, _ in ByteString(driver.spec.requiresRepublish ?? false) },
    "Modes": { driver, _ in Cells.list(Array(driver.spec.volumeLifecycleModes)) },
  ]
}
