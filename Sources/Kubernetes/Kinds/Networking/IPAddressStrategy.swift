internal import APIMachinery
internal import Documents
internal import Primitives

struct IPAddressStrategy: UntypedStrategy {
  var kinds: [ByteString] { ["networking.k8s.io/IPAddress"] }
  var nameRule: NameRules.Rule { .pathSegment }
  var cells: [ByteString: Cell] { Cells.ipAddressCells }
  var immutableFields: [ImmutableField<Value>] { [.init("spec.parentRef")] }

  var fieldRules: FieldRules { ["networking.v1.ParentReference": ["group": .subdomain]] }

  var typeChecks: TypeChecks {
    [
      "networking.v1.IPAddress": { checker, address in
        if let name = address[path: "metadata", "name"]?.string {
          checker.checkStrictAddress(name, at: "metadata.name", isCanonical: true)
        }
        checker.check(address[path: "spec", "parentRef"], .present, at: "spec.parentRef")
      },
      "networking.v1.ParentReference": {
        $0.check(pathSegments: "resource", "name", "namespace", of: $1)
      },
    ]
  }
}

extension Cells {
  fileprivate static let ipAddressCells: [ByteString: Cell] = [
    "ParentRef": { object, _ in
      guard let parent = object[path: "spec", "parentRef"] else { return none }
      let group = parent.string("group")
      let resource = parent.string("resource") + (group.isEmpty ? "" : ".\(group)")
      return [resource, parent.string("namespace"), parent.string("name")]
        .filter { !$0.isEmpty }.joined(separator: "/")
    }
  ]
}
