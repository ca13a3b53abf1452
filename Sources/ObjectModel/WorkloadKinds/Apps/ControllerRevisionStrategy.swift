internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives

struct ControllerRevisionStrategy: ResourceStrategy {
  typealias Object = ControllerRevision

  static let immutableFields: [Object.Field] = [\.data]

  static let typeRules: [TypeRule] = [
    .fields(ControllerRevision.self, rules: [\.revision: .nonNegative]),
    .check(ControllerRevision.self) { checker, revision in
      guard checker.isNew, revision.data?.object == nil else { return }
      checker.required(
        \ControllerRevision.data,
        revision.data == nil ? "data is mandatory" : "data must be a valid JSON object"
      )
    },
  ]
}

extension ControllerRevisionStrategy: TableStrategy {
  static let cells: [ByteString: CellOf<ControllerRevision>] = [
    "Controller": { object, _ in
      let owners = object.metadata.ownerReferences
      guard let owner = owners.first(where: { $0.controller == true }) else {
        return Cells.none
      }
      let group = ResourceTable.groupAndVersion(owner.apiVersion).group
      let kind = owner.kind.lowercased()
      return (group.isEmpty ? kind : "\(kind).\(group)") + "/" + owner.name
    },
    "Revision": { object, _ in ByteString(object.revision) },
  ]
}
