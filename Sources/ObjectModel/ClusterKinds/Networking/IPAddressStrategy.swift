internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives

struct IPAddressStrategy: ResourceStrategy {
  typealias Object = NetworkingV1IPAddress

  static let traits = KindTraits { $0.nameRule = .pathSegment }
  static let immutableFields: [Object.Field] = [\.spec.parentRef]

  static let typeRules: [TypeRule] = [
    .fields(ParentReference.self, rules: [\.group: .subdomain]),
    .check(Object.self) { checker, address in
      if case let name = address.metadata.name, !name.isEmpty {
        checker.checkStrictAddress(name, at: \Object.metadata.name, isCanonical: true)
      }
      checker.check(\.spec.parentRef, of: address, .present)
    },
    .check(ParentReference.self) {
      $0.check(pathSegments: \.resource, \.name, \.namespace, of: $1)
    },
  ]
}

extension IPAddressStrategy: TableStrategy {
  static let cells: [ByteString: CellOf<NetworkingV1IPAddress>] = [
    "ParentRef": { address, _ in
      guard let parent = address.spec.parentRef else { return Cells.none }
      let resource = parent.resource + (parent.group.isEmpty ? "" : ".\(parent.group)")
      return [resource, parent.namespace, parent.name]
        .filter { !$0.isEmpty }.joined(separator: "/")
    }
  ]
}
