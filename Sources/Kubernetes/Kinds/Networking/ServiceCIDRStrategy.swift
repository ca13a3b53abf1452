internal import APIMachinery
internal import Documents
internal import Primitives

struct ServiceCIDRStrategy: UntypedStrategy {
  var kinds: [ByteString] { ["networking.k8s.io/ServiceCIDR"] }
  var statusWritesMetadata: Bool { false }
  var cells: [ByteString: Cell] { Cells.serviceCIDRCells }

  /// An update can only add a range of the second IP family.
  func validateUpdate(from old: Value, to new: Value) -> [FieldError] {
    let (before, after) = (old.list("spec", "cidrs"), new.list("spec", "cidrs"))
    return RuleChecker.collect(new) { checker in
      let isExtended = before.count == 1 && after.count == 2
      guard before.count == after.count || isExtended else {
        return checker.immutable(
          "spec.cidrs", from: old[path: "spec", "cidrs"], to: new[path: "spec", "cidrs"])
      }
      for index in before.indices {
        checker.immutable("spec.cidrs[\(index)]", from: before[index], to: after[index])
      }
      if isExtended { checker.checkServiceCIDRs(after, at: "spec.cidrs") }
    }
  }

  var typeChecks: TypeChecks {
    [
      "networking.v1.ServiceCIDRSpec": { checker, spec in
        if checker.isNew { checker.checkServiceCIDRs(spec.list("cidrs"), at: "cidrs") }
      }
    ]
  }
}

extension RuleChecker {
  fileprivate mutating func checkServiceCIDRs(_ texts: [Value], at field: ByteString) {
    if texts.isEmpty { return required(field, "at least one CIDR required") }
    if texts.count > 2 {
      return invalid(field, .object(["CIDRs": .array(texts)]), "may only hold up to 2 values")
    }
    var families: [Value?] = []
    each(field, in: texts) {
      families.append(
        $0.checkStrictRange($1.string ?? "", at: "", isCanonical: true)?.address.family)
    }
    if families.count == 2, families[0] != nil, families[0] == families[1] {
      invalid(
        field, .array(texts),
        "may specify no more than one IP for each IP family, i.e 192.168.0.0/24 and 2001:db8::/64")
    }
  }
}

extension Cells {
  fileprivate static let serviceCIDRCells: [ByteString: Cell] = [
    "CIDRs": { object, _ in object.list("spec", "cidrs").map(GoText.text).joined(separator: ",") }
  ]
}
