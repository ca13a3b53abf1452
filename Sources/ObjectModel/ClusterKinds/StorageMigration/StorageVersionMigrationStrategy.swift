internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonKindRules
internal import KeelsonPrimitives

struct StorageVersionMigrationStrategy: SubresourceStrategy, TableStrategy {
  typealias Object = StorageVersionMigration

  static let traits = KindTraits {
    $0.allowsUnconditionalUpdate = false
    $0.statusWritesMetadata = false
  }
  static let immutableFields: [Object.Field] = [\.spec]

  static let cells: [ByteString: CellOf<Object>] = [
    "Resource": { migration, _ in
      let target = migration.spec.resource
      return target.group.isEmpty ? target.resource : "\(target.resource).\(target.group)"
    },
    "Status": { migration, _ in
      states(of: migration).last(where: ["Running", "Succeeded", "Failed"].contains) ?? "Unknown"
    },
  ]

  /// Returns the types of the conditions that are true.
  private static func states(of migration: Object) -> [ByteString] {
    migration.status.conditions.filter { $0.status == "True" }.map(\.type)
  }

  func validate(
    _ subresource: ByteString, from old: Object, to new: Object, _ checker: inout RuleChecker
  ) {
    let (field, version) = (\Object.status.resourceVersion, new.status.resourceVersion)
    if version.hasPrefix("0") || !version.allSatisfy(\.isASCIIDigit) {
      checker.invalid(field, of: new, "resource version is not well formed: \(version)")
    }
    if !old.status.resourceVersion.isEmpty { checker.immutable(field, of: old, and: new) }

    checker.checkConditions(\.status.conditions, of: new)
    let (before, after) = (Self.states(of: old), Self.states(of: new))
    if after.contains("Succeeded"), after.contains("Failed") {
      checker.invalid(
        \.status.conditions, of: new,
        "Both success and failed conditions cannot be true at the same time")
    }
    for (type, title) in [("Succeeded", "Success"), ("Failed", "Failed")]
    where before.contains(type) && !after.contains(type) {
      checker.invalid(
        \.status.conditions, of: new, "\(title) condition cannot be set to false once it is true")
    }
  }

  static let typeRules: [TypeRule] = [
    .fields(MetaV1GroupResource.self, replacesSchema: true),
    .check(StorageVersionMigrationSpec.self) { checker, spec in
      checker.requireName(\.resource.resource, of: spec, .label, "resource is required to be set")
      if spec.resource.resource.first?.isASCIIDigit == true {
        checker.invalid(
          \.resource.resource, of: spec, "a DNS-1035 label must start with an alphabetic character")
      }
      checker.check(\.resource.group, of: spec, .subdomain)
    },
  ]
}
