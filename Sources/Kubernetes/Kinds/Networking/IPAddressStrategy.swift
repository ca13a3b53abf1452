internal import APIMachinery
internal import Documents

struct IPAddressStrategy: ResourceStrategy {
  var kinds: [String] { ["networking.k8s.io/IPAddress"] }
  var nameRule: NameRules.Rule { .pathSegment }
  var cells: [String: Cell] { Cells.ipAddressCells }
  var immutableFields: [ImmutableField] { [.init("spec.parentRef")] }

  var typeRules: TypeChecks {
    [
      "networking.v1.IPAddressSpec": { checker, address in
        if address["parentRef"] == nil { checker.required("parentRef") }
      }
    ]
  }
}

extension Cells {
  fileprivate static let ipAddressCells: [String: Cell] = [
    "ParentRef": { object, _ in
      guard let parent = object[path: "spec", "parentRef"] else { return none }
      let group = parent.string("group")
      let resource = parent.string("resource") + (group.isEmpty ? "" : ".\(group)")
      return [resource, parent.string("namespace"), parent.string("name")]
        .filter { !$0.isEmpty }.joined(separator: "/")
    }
  ]
}
