internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives

struct ServiceCIDRStrategy: ResourceStrategy {
  typealias Object = ServiceCIDR

  static let traits = KindTraits { $0.statusWritesMetadata = false }

  /// An update can only add a range of the second IP family.
  func validateUpdate(from old: ServiceCIDR, to new: ServiceCIDR, _ checker: inout RuleChecker) {
    let (before, after) = (old.spec.cidrs, new.spec.cidrs)
    let isExtended = before.count == 1 && after.count == 2
    guard before.count == after.count || isExtended else {
      return checker.immutable(\.spec.cidrs, of: old, and: new)
    }
    for index in before.indices { checker.immutable(\.spec.cidrs[index], of: old, and: new) }
    if isExtended { checker.ifSet(\.spec, of: new) { $0.checkServiceCIDRs($1) } }
  }

  static let typeRules: [TypeRule] = [
    .check(ServiceCIDRSpec.self) { if $0.isNew { $0.checkServiceCIDRs($1) } }
  ]
}

extension RuleChecker {
  fileprivate mutating func checkServiceCIDRs(_ spec: ServiceCIDRSpec) {
    let (texts, field) = (spec.cidrs, \ServiceCIDRSpec.cidrs)
    if texts.isEmpty { return required(field, "at least one CIDR required") }
    if texts.count > 2 {
      return invalid(field, .object(["CIDRs": texts.raw]), "may only hold up to 2 values")
    }
    var families: [ByteString?] = []
    each(field, of: spec) {
      families.append(
        $0.checkStrictRange($2, at: "", isCanonical: true)?.address.family)
    }
    if families.count == 2, families[0] != nil, families[0] == families[1] {
      invalid(
        field, texts.raw,
        "may specify no more than one IP for each IP family, i.e 192.168.0.0/24 and 2001:db8::/64")
    }
  }
}

extension ServiceCIDRStrategy: TableStrategy {
  static let cells: [ByteString: CellOf<ServiceCIDR>] = [
    "CIDRs": { range, _ in range.spec.cidrs.joined(separator: ",") }
  ]
}
