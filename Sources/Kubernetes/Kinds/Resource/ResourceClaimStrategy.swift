internal import APIMachinery
internal import Documents
internal import Primitives

struct ResourceClaimStrategy: UntypedStrategy {
  var kinds: [ByteString] { ["resource.k8s.io/ResourceClaim"] }
  var statusWritesMetadata: Bool { false }
  var returnsDeletedObject: Bool { true }
  var cells: [ByteString: Cell] { Cells.resourceClaimCells }
  var immutableFields: [ImmutableField<Value>] { [.init("spec")] }

  /// Drops the status of the devices that an update deallocates, which their drivers would not clean up.
  func prepareForUpdate(_ object: inout Value.Object, from old: Value, now: Value) {
    guard let status = object["status"], status["devices"] != nil else { return }
    let released = RuleChecker.allocatedDevices(in: old["status"])
      .subtracting(RuleChecker.allocatedDevices(in: status))
    let kept = status.list("devices").filter { !released.contains(RuleChecker.deviceID(of: $0)) }
    object["status"] = status.with("devices", kept.isEmpty ? nil : .array(kept))
  }

  func validate(_ subresource: ByteString, from old: Value, to new: Value) -> [FieldError] {
    RuleChecker.collect(new, replacing: old) { checker in
      checker.ifSet("status", of: new) { $0.checkResourceClaimStatus($1) }
    }
  }

  var defaults: DefaultValues { ["resource.v1.DeviceToleration": ["operator": "Equal"]] }

  var computedDefaults: DefaultFunctions {
    [
      "resource.v1.ExactDeviceRequest": { request, _ in defaultDeviceCount(&request) },
      "resource.v1.DeviceSubRequest": { request, _ in defaultDeviceCount(&request) },
    ]
  }

  /// These types are validated only within the limits of their lists, and those of a claim only on create.
  var fieldRules: FieldRules {
    [
      """
      resource.v1.CELDeviceSelector resource.v1.CounterSet resource.v1.Device resource.v1.DeviceCounterConsumption \
      resource.v1.DeviceRequest resource.v1.DeviceSubRequest resource.v1.DeviceTaint resource.v1.DeviceToleration \
      resource.v1.ExactDeviceRequest resource.v1.OpaqueDeviceConfiguration resource.v1.ResourcePool \
      resource.v1.ResourceSliceSpec
      """: ["*": .custom]
    ]
  }

  var typeChecks: TypeChecks {
    [
      "resource.v1.ResourceClaim": { checker, claim in
        if checker.isNew { checker.ifSet("spec", of: claim) { $0.checkResourceClaim($1) } }
      }
    ]
  }

  private func defaultDeviceCount(_ request: inout Value.Object) {
    if request["allocationMode"] == nil { request["allocationMode"] = "ExactCount" }
    if request["allocationMode"] == "ExactCount", request["count"] == nil { request["count"] = 1 }
  }
}

extension Cells {
  fileprivate static let resourceClaimCells: [ByteString: Cell] = [
    "State": { object, _ in
      let isAllocated = object[path: "status", "allocation"] != nil
      var states = isDeleted(object) ? ["deleted"] : isAllocated ? [] : ["pending"]
      if isAllocated { states.append("allocated") }
      if !object.list("status", "reservedFor").isEmpty { states.append("reserved") }
      return states.joined(separator: ",")
    }
  ]
}
