internal import APIMachinery
internal import Documents
internal import Primitives

extension RuleChecker {
  // MARK: Spec

  mutating func checkResourceClaim(_ spec: Value) {
    let names = Self.requestNames(in: spec)
    ifSet("devices", of: spec) { checker, claim in
      checker.eachLimited("requests", of: claim, max: 32, key: { $0["name"] }) {
        $0.checkDeviceRequest($1)
      }
      checker.eachLimited("constraints", of: claim, max: 32) { checker, constraint in
        checker.checkRequestReferences(of: constraint, names)
        checker.checkConstrainedAttribute(of: constraint)
      }
      checker.eachLimited("config", of: claim, max: 32) { checker, configuration in
        checker.checkRequestReferences(of: configuration, names)
        checker.checkDeviceConfiguration(configuration)
      }
    }
  }

  /// Returns the names of a claim's requests, and those of their subrequests as `request/subrequest`.
  private static func requestNames(in spec: Value?) -> Set<ByteString> {
    Set(
      (spec?.list("devices", "requests") ?? []).flatMap { request in
        let name = request.string("name")
        return [name] + request.list("firstAvailable").map { "\(name)/\($0.string("name"))" }
      })
  }

  private mutating func checkDeviceRequest(_ request: Value) {
    checkDeviceLabel(request.string("name"), at: "name")
    let rule = "exactly one of `exactly` or `firstAvailable` is required"
    switch (request["exactly"], request["firstAvailable"]) {
    case (nil, nil): required("", rule)
    case (_?, _?): invalid("", nil, "\(rule), but multiple fields are set")
    default:
      ifSet("exactly", of: request) { $0.checkRequestedDevices($1) }
      eachLimited("firstAvailable", of: request, max: 8, key: { $0["name"] }) {
        checker, alternative in
        checker.checkDeviceLabel(alternative.string("name"), at: "name")
        checker.checkRequestedDevices(alternative)
      }
    }
  }

  private mutating func checkRequestedDevices(_ request: Value) {
    requireName("deviceClassName", of: request, .subdomain)
    checkDeviceSelectors(of: request)
    allowChoice("allocationMode", of: request, ["All", "ExactCount"])
    if request["allocationMode"] == "ExactCount" { check(request["count"], .positive, at: "count") }
    if request["allocationMode"] == "All", let count = request["count"] {
      invalid("count", count, "must not be specified when allocationMode is 'All'")
    }
    each("tolerations", of: request) { checker, _, toleration in
      if let key = toleration["key"] { checker.check(key, .qualifiedName, at: "key") }
      checker.checkMembers(
        of: toleration,
        ["operator": .oneOf(["Equal", "Exists"]), "effect": .oneOf(Self.deviceTaintEffects)])
      let value = toleration.string("value")
      if toleration["operator"] == "Equal" {
        checker.invalid("value", value, NameRules.errorMessages(labelValue: value))
      } else if toleration["operator"] == "Exists", !value.isEmpty {
        checker.invalid("value", value, ["must be empty for operator `Exists`"])
      }
    }
  }

  private mutating func checkConstrainedAttribute(of constraint: Value) {
    guard
      let field = ["matchAttribute", "distinctAttribute"].first(where: { constraint[$0] != nil })
    else {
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

  private mutating func checkRequestReferences(of owner: Value, _ names: Set<ByteString>) {
    eachLimited("requests", of: owner, max: 32, key: { $0 }) {
      $0.checkRequestReference($1.string ?? "", at: "", names)
    }
  }

  private mutating func checkRequestReference(
    _ name: ByteString, at field: ByteString, _ names: Set<ByteString>
  ) {
    let parts = name.parts(separatedBy: "/")
    for part in parts where parts.count <= 2 { checkDeviceLabel(part, at: field) }
    if parts.count <= 2, names.contains(name) { return }
    invalid(
      field, .string(name),
      "must be the name of a request in the claim or the name of a request and a subrequest separated by '/'"
    )
  }

  // MARK: Status

  /// Returns what identifies a device, or a share of it, in an allocation result or a device status.
  static func deviceID(of device: Value) -> Value {
    .array(["driver", "pool", "device", "shareID"].map { .string(device.string($0)) })
  }

  static func allocatedDevices(in status: Value?) -> Set<Value> {
    Set((status?.list("allocation", "devices", "results") ?? []).map(deviceID))
  }

  mutating func checkResourceClaimStatus(_ status: Value) {
    eachLimited("reservedFor", of: status, max: 256, key: { $0["uid"] }) {
      $0.checkMembers(of: $1, ["resource": .present, "name": .present, "uid": .present])
    }
    let consumers = Set(status.list("reservedFor"))
    if !consumers.isEmpty, status["allocation"] == nil {
      forbidden("reservedFor", "may not be specified when `allocated` is not set")
    } else if root[path: "metadata", "deletionTimestamp"] != nil,
      !consumers.isSubset(of: old?.list("status", "reservedFor") ?? [])
    {
      forbidden(
        "reservedFor",
        "new entries may not be added while `deallocationRequested` or `deletionTimestamp` are set")
    }
    let allocated = Self.allocatedDevices(in: status)
    eachLimited("devices", of: status, max: .max, key: Self.deviceID) { checker, device in
      checker.checkDeviceStatus(device)
      let identity = Self.deviceID(of: device)
      if !allocated.contains(identity) {
        checker.invalid("", identity, "must be an allocated device in the claim")
      }
    }
    ifSet("allocation", of: status) { checker, allocation in
      if let before = checker.old?[path: "status", "allocation"] {
        checker.immutable("", from: before, to: allocation)
      } else {
        checker.checkAllocation(allocation)
      }
    }
  }

  private mutating func checkAllocation(_ allocation: Value) {
    let names = Self.requestNames(in: root["spec"])
    ifSet("devices", of: allocation) { checker, devices in
      checker.eachLimited("results", of: devices, max: 32) { checker, result in
        checker.checkRequestReference(result.string("request"), at: "request", names)
        checker.checkDeviceID(of: result)
        checker.checkBindingConditions(of: result)
      }
      checker.eachLimited("config", of: devices, max: 64) { checker, configuration in
        checker.requireChoice("source", of: configuration, ["FromClaim", "FromClass"])
        checker.checkRequestReferences(of: configuration, names)
        checker.checkDeviceConfiguration(configuration)
      }
    }
    ifSet("nodeSelector", of: allocation) { $0.check($1, as: "core.v1.NodeSelector") }
  }

  private mutating func checkDeviceID(of device: Value) {
    checkDeviceDriver(device.string("driver"))
    checkPoolName("pool", of: device)
    checkDeviceLabel(device.string("device"), at: "device")
    guard let share = device["shareID"]?.string else { return }
    if share.parts(separatedBy: "-").map(\.utf8.count) != [8, 4, 4, 4, 12]
      || !share.utf8.allSatisfy("-0123456789abcdef".utf8.contains)
    {
      invalid(
        "shareID", .string(share),
        "uid must be in RFC 4122 normalized form, `xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx` with lowercase "
          + "hexadecimal characters")
    }
  }

  private mutating func checkDeviceStatus(_ device: Value) {
    checkDeviceID(of: device)
    if device.list("conditions").count > 8 {
      tooMany("conditions", device.list("conditions").count, max: 8)
    }
    checkConditions(of: device)
    if let data = device["data"] { checkDriverData(data, at: "data") }
    ifSet("networkData", of: device) { checker, network in
      checker.limitLength("interfaceName", of: network, bytesMax: 256)
      checker.limitLength("hardwareAddress", of: network, bytesMax: 128)
      checker.eachLimited("ips", of: network, max: 16, key: { $0 }) { checker, address in
        guard let range = IPRange(address.string ?? "") else {
          return checker.invalid(
            "", address,
            "must be a valid address in CIDR form, (e.g. 10.9.8.7/24 or 2001:db8::1/64)")
        }
        let canonical = "\(range.address.text)/\(range.length)"
        if canonical != address.string {
          checker.invalid("", address, "must be in canonical form (\"\(canonical)\")")
        }
      }
    }
  }
}
