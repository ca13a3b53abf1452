internal import APIMachinery
internal import Documents
internal import Primitives

struct CSINodeStrategy: UntypedStrategy {
  var kinds: [ByteString] { ["storage.k8s.io/CSINode"] }
  var allowsUnconditionalUpdate: Bool { false }
  var returnsDeletedObject: Bool { true }
  var cells: [ByteString: Cell] { Cells.csiNodeCells }

  /// Drivers can be added and removed, but of an existing one only `allocatable` can change.
  func validateUpdate(from old: Value, to new: Value) -> [FieldError] {
    let known = Dictionary(old.list("spec", "drivers").map { ($0["name"], $0) }) { $1 }
    return RuleChecker.collect(new) { checker in
      for driver in new.list("spec", "drivers") {
        guard let before = known[driver["name"]] else { continue }
        checker.immutable(
          "spec.drivers", from: before.with("allocatable", nil), to: driver.with("allocatable", nil)
        )
      }
    }
  }

  var fieldRules: FieldRules {
    [
      "storage.v1.CSINodeDriver": ["name": .custom],
      "storage.v1.VolumeNodeResources": ["count": .nonNegative],
    ]
  }

  var typeChecks: TypeChecks { ["storage.v1.CSINodeSpec": { $0.checkNodeDrivers($1) }] }
}

extension RuleChecker {
  fileprivate mutating func checkNodeDrivers(_ spec: Value) {
    var names: Set<Value?> = []
    each("drivers", of: spec) { checker, _, driver in
      checker.checkDriverName(driver["name"], at: "name")
      if driver.string("nodeID").utf8.count > 256 {
        checker.invalid("nodeID", driver["nodeID"], "must be 256 characters or less")
      }
      if !names.insert(driver["name"]).inserted { checker.duplicate("name", driver["name"]) }
      // Errors about topology keys name the whole driver.
      var keys: Set<Value> = []
      for key in driver.list("topologyKeys") {
        checker.check(key, .present, at: "")
        if !keys.insert(key).inserted { checker.duplicate("", key) }
        checker.check(key, .qualifiedName, at: "")
      }
    }
  }
}

extension Cells {
  fileprivate static let csiNodeCells: [ByteString: Cell] = [
    "Drivers": { object, _ in ByteString(object.list("spec", "drivers").count) }
  ]
}
