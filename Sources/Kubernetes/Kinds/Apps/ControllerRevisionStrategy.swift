internal import APIMachinery
internal import Documents

struct ControllerRevisionStrategy: ResourceStrategy {
  var kinds: [String] { ["apps/ControllerRevision"] }
  var cells: [String: Cell] { Cells.controllerRevisionCells }
  var immutableFields: [ImmutableField] { [.init("data")] }

  var fieldRules: FieldRules { ["apps.v1.ControllerRevision": ["revision": .nonNegative]] }

  var typeRules: TypeChecks {
    [
      "apps.v1.ControllerRevision": { checker, revision in
        guard checker.isNew, revision["data"]?.object == nil else { return }
        checker.required(
          "data", revision["data"] == nil ? "data is mandatory" : "data must be a valid JSON object"
        )
      }
    ]
  }
}

extension Cells {
  fileprivate static let controllerRevisionCells: [String: Cell] = [
    "Controller": { object, _ in
      let owners = object.list("metadata", "ownerReferences")
      guard let owner = owners.first(where: { $0["controller"]?.boolValue == true }) else {
        return none
      }
      let group = ResourceTable.groupAndVersion(owner.string("apiVersion")).group
      let kind = owner.string("kind").lowercased()
      return (group.isEmpty ? kind : "\(kind).\(group)") + "/" + owner.string("name")
    },
    "Revision": { object, _ in String(object.number("revision")) },
  ]
}
