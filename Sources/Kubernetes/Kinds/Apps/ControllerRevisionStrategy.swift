internal import APIMachinery
internal import Documents
internal import Primitives

struct ControllerRevisionStrategy: UntypedStrategy {
  var kinds: [ByteString] { ["apps/ControllerRevision"] }
  var cells: [ByteString: Cell] { Cells.controllerRevisionCells }
  var immutableFields: [ImmutableField<Value>] { [.init("data")] }

  var fieldRules: FieldRules { ["apps.v1.ControllerRevision": ["revision": .nonNegative]] }

  var typeChecks: TypeChecks {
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
  fileprivate static let controllerRevisionCells: [ByteString: Cell] = [
    "Controller": { object, _ in
      let owners = object.list("metadata", "ownerReferences")
      guard let owner = owners.first(where: { $0["controller"]?.boolValue == true }) else {
        return none
      }
      let group = ResourceTable.groupAndVersion(owner.string("apiVersion")).group
      let kind = owner.string("kind").lowercased()
      return (group.isEmpty ? kind : "\(kind).\(group)") + "/" + owner.string("name")
    },
    "Revision": { object, _ in ByteString(object.number("revision")) },
  ]
}
