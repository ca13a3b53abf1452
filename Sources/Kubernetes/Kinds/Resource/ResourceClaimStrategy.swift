internal import APIMachinery
internal import Documents

struct ResourceClaimStrategy: ResourceStrategy {
  var kinds: [String] { ["resource.k8s.io/ResourceClaim"] }
  var statusWritesMetadata: Bool { false }
  var returnsDeletedObject: Bool { true }
  var cells: [String: Cell] { Cells.resourceClaimCells }
  var immutableFields: [ImmutableField] { [.init("spec")] }

  var defaults: DefaultValues { ["resource.v1.DeviceToleration": ["operator": "Equal"]] }

  var computedDefaults: DefaultFunctions {
    [
      "resource.v1.ExactDeviceRequest": { request, _ in defaultDeviceCount(&request) },
      "resource.v1.DeviceSubRequest": { request, _ in defaultDeviceCount(&request) },
    ]
  }

  var typeRules: TypeChecks { ["resource.v1.DeviceRequest": { $0.checkDeviceRequest($1) }] }

  private func defaultDeviceCount(_ request: inout Value.Object) {
    if request["allocationMode"] == nil { request["allocationMode"] = "ExactCount" }
    if request["allocationMode"] == "ExactCount", request["count"] == nil { request["count"] = 1 }
  }
}

extension RuleChecker {
  mutating func checkDeviceRequest(_ request: Value) {
    if (request["exactly"] == nil) == (request["firstAvailable"] == nil) {
      required("", "exactly one of `exactly` or `firstAvailable` is required")
    }
  }
}

extension Cells {
  fileprivate static let resourceClaimCells: [String: Cell] = [
    "State": { object, _ in
      let isAllocated = object[path: "status", "allocation"] != nil
      var states = isDeleted(object) ? ["deleted"] : isAllocated ? [] : ["pending"]
      if isAllocated { states.append("allocated") }
      if !object.list("status", "reservedFor").isEmpty { states.append("reserved") }
      return states.joined(separator: ",")
    }
  ]
}
