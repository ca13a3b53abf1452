internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives

extension RuleChecker {
  // MARK: Spec

  mutating func checkResourceClaim(_ spec: ResourceClaimSpec) {
    let names = Self.requestNames(in: spec)
    ifSet(\.devices, of: spec) { checker, claim in
      checker.eachLimited(\.requests, of: claim, max: 32, key: { $0[\.name] }) {
        $0.checkDeviceRequest($1)
      }
      checker.eachLimited(\.constraints, of: claim, max: 32) { checker, constraint in
        checker.checkRequestReferences(of: constraint, names)
        checker.checkConstrainedAttribute(of: constraint)
      }
      checker.eachLimited(\.config, of: claim, max: 32) { checker, configuration in
        checker.checkRequestReferences(of: configuration.as(DeviceConstraint.self), names)
        checker.checkDeviceConfiguration(configuration.as(DeviceClassConfiguration.self))
      }
    }
  }

  /// Returns the names of a claim's requests, and those of their subrequests as `request/subrequest`.
  private static func requestNames(in spec: ResourceClaimSpec) -> Set<ByteString> {
    Set(
      spec.devices.requests.flatMap { request in
        [request.name] + request.firstAvailable.map { "\(request.name)/\($0.name)" }
      })
  }

  private mutating func checkDeviceRequest(_ request: DeviceRequest) {
    check(\.name, of: request, .alwaysLabel)
    let rule = "exactly one of `exactly` or `firstAvailable` is required"
    switch (request.exactly, request[\.firstAvailable]) {
    case (nil, nil): required("", rule)
    case (_?, _?): invalid("", nil, "\(rule), but multiple fields are set")
    default:
      ifSet(\.exactly, of: request) { $0.checkRequestedDevices($1) }
      eachLimited(\.firstAvailable, of: request, max: 8, key: { $0[\.name] }) {
        $0.check(\.name, of: $1, .alwaysLabel)
        $0.checkRequestedDevices($1.as(ExactDeviceRequest.self))
      }
    }
  }

  private mutating func checkRequestedDevices(_ request: ExactDeviceRequest) {
    requireName(\.deviceClassName, of: request, .subdomain)
    checkDeviceSelectors(of: request.as(DeviceClassSpec.self))
    allowChoice(\.allocationMode, of: request, ["All", "ExactCount"])
    if request.allocationMode == .exactCount { check(\.count, of: request, .positive) }
    if request.allocationMode == .all, request.count != 0 {
      invalid(\.count, of: request, "must not be specified when allocationMode is 'All'")
    }
    each(\.tolerations, of: request) { checker, _, toleration in
      checker.check(ifSet: \.key, of: toleration, .qualifiedName)
      checker.checkMembers(
        of: toleration,
        [\.operator: .oneOf(["Equal", "Exists"]), \.effect: .oneOf(Self.deviceTaintEffects)])
      if toleration.operator == .equal { checker.check(\.value, of: toleration, .labelValue) }
      if toleration.operator == .exists, !toleration.value.isEmpty {
        checker.invalid(\.value, of: toleration, "must be empty for operator `Exists`")
      }
    }
  }

  private mutating func checkConstrainedAttribute(of constraint: DeviceConstraint) {
    let fields = [\DeviceConstraint.matchAttribute, \.distinctAttribute]
    guard let field = fields.first(where: { constraint[$0] != nil }) else {
      return required(
        "",
        #"exactly one of "matchAttribute" or "distinctAttribute" is required, but multiple fields are set"#
      )
    }
    let name = constraint.string(field)
    checkAttributeName(name, at: field)
    if !name.contains("/") {
      invalid(
        field, name, ["a fully qualified name must be a domain and a name separated by a slash"])
    }
  }

  private mutating func checkRequestReferences(of owner: DeviceConstraint, _ names: Set<ByteString>)
  {
    eachLimited(\.requests, of: owner, max: 32, key: \.raw) {
      $0.checkRequestReference($1, at: "", names)
    }
  }

  private mutating func checkRequestReference(
    _ name: ByteString, at field: any FieldName, _ names: Set<ByteString>
  ) {
    let parts = name.parts(separatedBy: "/")
    for part in parts where parts.count <= 2 { check(part.raw, .alwaysLabel, at: field.fieldPath) }
    if parts.count <= 2, names.contains(name) { return }
    invalid(
      field, name.raw,
      "must be the name of a request in the claim or the name of a request and a subrequest separated by '/'"
    )
  }

  // MARK: Status

  /// Returns what identifies a device, or a share of it, in an allocation result or a device status.
  static func deviceID(of device: AllocatedDeviceStatus) -> Value {
    .array([device.driver, device.pool, device.device, device.shareID ?? ""].map(\.raw))
  }

  static func allocatedDevices(in status: ResourceClaimStatus) -> Set<Value> {
    Set(status.allocation?.devices.results.map { deviceID(of: .init($0.raw)) } ?? [])
  }

  mutating func checkResourceClaimStatus(_ status: ResourceClaimStatus) {
    eachLimited(\.reservedFor, of: status, max: 256, key: { $0[\.uid] }) {
      $0.checkMembers(of: $1, [\.resource: .present, \.name: .present, \.uid: .present])
    }
    let (consumers, stored) = (Set(status.reservedFor), ResourceClaim(old ?? .null).status)
    if !consumers.isEmpty, status.allocation == nil {
      forbid(\.reservedFor, of: status, "may not be specified when `allocated` is not set")
    } else if root.metadata.deletionTimestamp != nil, !consumers.isSubset(of: stored.reservedFor) {
      forbidden(
        \ResourceClaimStatus.reservedFor,
        "new entries may not be added while `deallocationRequested` or `deletionTimestamp` are set")
    }
    let allocated = Self.allocatedDevices(in: status)
    eachLimited(\.devices, of: status, max: .max, key: Self.deviceID) { checker, device in
      checker.checkDeviceStatus(device)
      let identity = Self.deviceID(of: device)
      if !allocated.contains(identity) {
        checker.invalid("", identity, "must be an allocated device in the claim")
      }
    }
    ifSet(\.allocation, of: status) { checker, allocation in
      if let before = stored.allocation {
        checker.immutable("", from: before.raw, to: allocation.raw)
      } else {
        checker.checkAllocation(allocation)
      }
    }
  }

  private mutating func checkAllocation(_ allocation: AllocationResult) {
    let names = Self.requestNames(in: ResourceClaim(root).spec)
    ifSet(\.devices, of: allocation) { checker, devices in
      checker.eachLimited(\.results, of: devices, max: 32) { checker, result in
        checker.checkRequestReference(
          result.request, at: \DeviceRequestAllocationResult.request, names)
        checker.checkDeviceID(of: result.as(AllocatedDeviceStatus.self))
        checker.checkBindingConditions(of: result.as(Device.self))
      }
      checker.eachLimited(\.config, of: devices, max: 64) { checker, configuration in
        checker.requireChoice(\.source, of: configuration, ["FromClaim", "FromClass"])
        checker.checkRequestReferences(of: configuration.as(DeviceConstraint.self), names)
        checker.checkDeviceConfiguration(configuration.as(DeviceClassConfiguration.self))
      }
    }
    ifSet(\.nodeSelector, of: allocation) { $0.check($1.raw, as: NodeSelector.self) }
  }

  private mutating func checkDeviceID(of device: AllocatedDeviceStatus) {
    checkDriverName(device.driver, at: \AllocatedDeviceStatus.driver)
    checkPoolName(\.pool, of: device)
    check(\.device, of: device, .alwaysLabel)
    guard let share = device.shareID else { return }
    if share.parts(separatedBy: "-").map(\.utf8.count) != [8, 4, 4, 4, 12]
      || !share.utf8.allSatisfy("-0123456789abcdef".utf8.contains)
    {
      invalid(
        \AllocatedDeviceStatus.shareID, share.raw,
        "uid must be in RFC 4122 normalized form, `xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx` with lowercase "
          + "hexadecimal characters")
    }
  }

  private mutating func checkDeviceStatus(_ device: AllocatedDeviceStatus) {
    checkDeviceID(of: device)
    limit(\.conditions, of: device, items: 8)
    checkConditions(\.conditions, of: device)
    if let data = device.data { checkDriverData(data, at: \AllocatedDeviceStatus.data) }
    ifSet(\.networkData, of: device) { checker, network in
      checker.limit(\.interfaceName, of: network, bytes: 256)
      checker.limit(\.hardwareAddress, of: network, bytes: 128)
      checker.eachLimited(\.ips, of: network, max: 16, key: \.raw) { checker, address in
        guard let range = IPRange(address) else {
          return checker.invalid(
            "", address.raw,
            "must be a valid address in CIDR form, (e.g. 10.9.8.7/24 or 2001:db8::1/64)")
        }
        let canonical = "\(range.address.text)/\(range.length)"
        if canonical != address {
          checker.invalid("", address.raw, "must be in canonical form (\"\(canonical)\")")
        }
      }
    }
  }
}
