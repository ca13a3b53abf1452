internal import Documents

struct ServiceCIDRStrategy: ResourceStrategy {
  var kinds: [String] { ["networking.k8s.io/ServiceCIDR"] }
  var statusWritesMetadata: Bool { false }
  var cells: [String: Cell] { Cells.serviceCIDRCells }

  var typeRules: TypeChecks { ["networking.v1.ServiceCIDRSpec": { $0.checkServiceCIDRs($1) }] }
}

extension RuleChecker {
  mutating func checkServiceCIDRs(_ spec: Value) {
    let texts = spec["cidrs"]?.elements ?? []
    if texts.isEmpty { return required("cidrs", "at least one CIDR required") }
    var versions: [Bool] = []
    for (index, text) in texts.enumerated() {
      guard let range = IPRange(text.string ?? "") else {
        invalid("cidrs[\(index)]", text, IPAddressText.rangeRule)
        continue
      }
      versions.append(range.address.isVersion6)
      if range.hasHostBits {
        invalid("cidrs[\(index)]", text, "must not have bits set beyond the prefix length")
      }
    }
    if versions.count > Set(versions).count {
      invalid(
        "cidrs", .array(texts),
        "may specify no more than one IP for each IP family, i.e 192.168.0.0/24 and 2001:db8::/64")
    }
  }
}

extension Cells {
  fileprivate static let serviceCIDRCells: [String: Cell] = [
    "CIDRs": { object, _ in object.list("spec", "cidrs").map(GoText.text).joined(separator: ",") }
  ]
}
