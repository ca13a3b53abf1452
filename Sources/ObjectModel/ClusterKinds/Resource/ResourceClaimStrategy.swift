internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives

struct ResourceClaimStrategy: SubresourceStrategy {
  typealias Object = ResourceClaim

  static let traits = KindTraits {
    $0.statusWritesMetadata = false
    $0.returnsDeletedObject = true
  }

  static let immutableFields: [Object.Field] = [\.spec]

  /// Drops the status of the devices that an update deallocates, which their drivers would not clean up.
  func prepareForUpdate(_ object: inout ResourceClaim, from old: ResourceClaim, now: ByteString) {
    let status = object.status
    if status.devices.isEmpty { return }
    let released = RuleChecker.allocatedDevices(in: old.status)
      .subtracting(RuleChecker.allocatedDevices(in: status))
    object.status.devices.removeAll { released.contains(RuleChecker.deviceID(of: $0)) }
  }

  func validate(
    _ subresource: ByteString, from old: ResourceClaim, to new: ResourceClaim,
    _ checker: inout RuleChecker
  ) {
    checker.ifSet(\.status, of: new) { $0.checkResourceClaimStatus($1) }
  }

  static let typeRules: [TypeRule] = [
    .defaults(DeviceToleration.self, values: [\.operator: "Equal"]),
    .computedDefaults(ExactDeviceRequest.self, also: DeviceSubRequest.self) { request, _ in
      request.setDefaults([\.allocationMode: "ExactCount"])
      if request.allocationMode == .exactCount { request.setDefaults([\.count: 1]) }
    },
    // These types are validated only within the limits of their lists, and those of a claim only on create.
    .fields(
      CELDeviceSelector.self, also: CounterSet.self, Device.self, DeviceCounterConsumption.self,
      DeviceRequest.self, DeviceSubRequest.self, DeviceTaint.self, DeviceToleration.self,
      ExactDeviceRequest.self, OpaqueDeviceConfiguration.self, ResourcePool.self,
      ResourceSliceSpec.self, replacesSchema: true),
    .check(ResourceClaim.self) { checker, claim in
      if checker.isNew { checker.ifSet(\.spec, of: claim) { $0.checkResourceClaim($1) } }
    },
  ]
}

extension ResourceClaimStrategy: TableStrategy {
  static let cells: [ByteString: CellOf<ResourceClaim>] = [
    "State": { object, _ in
      let isAllocated = object.status.allocation != nil
      var states =
        object.metadata.deletionTimestamp != nil ? ["deleted"] : isAllocated ? [] : ["pending"]
      if isAllocated { states.append("allocated") }
      if !object.status.reservedFor.isEmpty { states.append("reserved") }
      return states.joined(separator: ",")
    }
  ]
}
