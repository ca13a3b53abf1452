internal import APIMachinery
internal import Documents

struct ResourceSliceStrategy: ResourceStrategy {
  var kinds: [String] { ["resource.k8s.io/ResourceSlice"] }
  var returnsDeletedObject: Bool { true }
  var generation: GenerationPolicy { .countsChanges }
  var cells: [String: Cell] { Cells.resourceSliceCells }
  var immutableFields: [ImmutableField] {
    [.init("spec.pool.name"), .init("spec.driver"), .init("spec.nodeName")]
  }

  func selectableFields(in apiVersion: String) -> [String: SelectableField]? {
    apiVersion == "resource.k8s.io/v1" ? selectable("spec.driver", "spec.nodeName") : nil
  }

  func unsupportedSelectorMessage(_ name: String) -> String {
    "field label not supported for resource.k8s.io/v1, Kind=ResourceSlice: \(name)"
  }

  var fieldRules: FieldRules {
    ["resource.v1.ResourcePool": ["resourceSliceCount": .positive, "generation": .nonNegative]]
  }

  var typeRules: TypeChecks { ["resource.v1.ResourceSliceSpec": { $0.checkResourceSlice($1) }] }
}

extension RuleChecker {
  mutating func checkResourceSlice(_ spec: Value) {
    let fields = ["nodeName", "nodeSelector", "allNodes", "perDeviceNodeSelection"]
    let found = fields.filter { spec[$0] != nil && spec[$0] != .bool(false) }
    func list(_ names: [String]) -> String { names.map { "`\($0)`" }.joined(separator: ", ") }
    let rule = "exactly one of \(list(fields)) is required"
    if found.isEmpty { required("", rule) }
    if found.count > 1 {
      invalid("", shown: "\"{\(list(found))}\"", "\(rule), but multiple fields are set")
    }
  }
}

extension Cells {
  fileprivate static let resourceSliceCells: [String: Cell] = [
    "Node": { object, _ in object.string("spec", "nodeName", or: unset) },
    "Driver": { object, _ in object.string("spec", "driver") },
    "Pool": { object, _ in object.string("spec", "pool", "name") },
  ]
}
