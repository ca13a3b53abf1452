internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives

struct CSINodeStrategy: ResourceStrategy {
  typealias Object = CSINode

  static let traits = KindTraits {
    $0.allowsUnconditionalUpdate = false
    $0.returnsDeletedObject = true
  }

  /// Drivers can be added and removed, but of an existing one only `allocatable` can change.
  func validateUpdate(from old: CSINode, to new: CSINode, _ checker: inout RuleChecker) {
    let known = Dictionary(old.spec.drivers.map { ($0.name, $0) }) { $1 }
    for var driver in new.spec.drivers {
      guard var before = known[driver.name] else { continue }
      (before.allocatable, driver.allocatable) = (nil, nil)
      checker.immutable(\CSINode.spec.drivers, from: before.raw, to: driver.raw)
    }
  }

  static let typeRules: [TypeRule] = [
    .fields(CSINodeDriver.self, rules: [\.name: .custom]),
    .fields(VolumeNodeResources.self, rules: [\.count: .nonNegative]),
    .check(CSINodeSpec.self) { $0.checkNodeDrivers($1) },
  ]
}

extension RuleChecker {
  fileprivate mutating func checkNodeDrivers(_ spec: CSINodeSpec) {
    var names: Set<ByteString> = []
    each(\.drivers, of: spec) { checker, _, driver in
      checker.checkDriverName(driver.name, at: \CSINodeDriver.name)
      if driver.nodeID.utf8.count > 256 {
        checker.invalid(\.nodeID, of: driver, "must be 256 characters or less")
      }
      if !names.insert(driver.name).inserted {
        checker.duplicate(\CSINodeDriver.name, driver.name.raw)
      }
      // Errors about topology keys name the whole driver.
      var keys: Set<Value> = []
      for key in driver.topologyKeys.values {
        checker.check(key, .present, at: "")
        if !keys.insert(key).inserted { checker.duplicate("", key) }
        checker.check(key, .qualifiedName, at: "")
      }
    }
  }
}

extension CSINodeStrategy: TableStrategy {
  static let cells: [ByteString: CellOf<CSINode>] = [
    "Drivers": { node, _ in ByteString(node.spec.drivers.count) }
  ]
}
