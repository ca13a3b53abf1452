internal import KeelsonAPIMachinery
package import KeelsonDocuments
package import KeelsonPrimitives

extension RuleChecker {
  /// The standard container resources, whose names have no domain prefix.
  static let containerResources: Set<ByteString> = ["cpu", "ephemeral-storage", "memory"]

  package static let standardResources = containerResources.union(counted).union([
    "storage", "requests.cpu", "requests.memory", "requests.storage", "requests.ephemeral-storage",
    "limits.cpu", "limits.memory", "limits.ephemeral-storage",
  ])

  /// The object-count resources, whose quantities must be integers.
  package static let counted: Set<ByteString> = [
    "pods", "services", "replicationcontrollers", "resourcequotas", "secrets", "configmaps",
    "persistentvolumeclaims", "services.nodeports", "services.loadbalancers",
  ]

  package enum ResourceUse {
    case container, any
  }

  /// Returns whether Kubernetes defines a resource.
  package static func isNative(_ name: ByteString) -> Bool {
    !name.utf8.contains(UInt8(ascii: "/")) || name.contains("kubernetes.io/")
  }

  /// Returns whether a name is that of an extended resource, such as `example.com/gpu`. Quotas add a prefix to it.
  package static func isExtended(_ name: ByteString) -> Bool {
    !isNative(name) && !name.hasPrefix("requests.") && NameRules.isQualifiedName("requests." + name)
  }

  package static func isHugePages(_ name: ByteString) -> Bool { name.hasPrefix("hugepages-") }

  package mutating func checkResourceName(
    _ name: ByteString, _ use: ResourceUse, at field: @autoclosure () -> ByteString
  ) {
    if use == .container, Self.containerResources.contains(name) { return }
    let field = field()
    let messages = NameRules.errorMessages(qualifiedName: name)
    invalid(field, name, messages)
    if name.contains("/") {
      if use == .container, !Self.isNative(name), !Self.isExtended(name) {
        invalid(field, .string(name), "doesn't follow extended resource name standard")
      }
      return
    }
    let isStandard =
      Self.standardResources.contains(name) || Self.isHugePages(name)
      || name.hasPrefix("requests.hugepages-")
    if messages.isEmpty, !isStandard {
      invalid(field, .string(name), "must be a standard resource type or fully qualified")
    }
    if use == .container, !Self.isHugePages(name) {
      invalid(field, .string(name), "must be a standard resource for containers")
    }
  }

  /// Validates the name of a CSI or device driver: a DNS subdomain of at most 63 characters, in any case.
  package mutating func checkDriverName(_ name: ByteString, at field: any FieldName) {
    if name.isEmpty { return required(field) }
    if name.utf8.count > 63 { tooLong(field, bytesMax: 63) }
    invalid(field, name, NameRules.errorMessages(subdomain: name.lowercased()))
  }

  package mutating func checkQuantity(
    _ value: Value, of name: ByteString, at field: @autoclosure () -> ByteString
  ) {
    guard let quantity = Quantity(value.string ?? "") else { return }
    if quantity.billionths < 0 {
      invalid(field(), value, "must be greater than or equal to 0")
    }
    if quantity.billionths % 1_000_000_000 != 0,
      Self.isExtended(name) || Self.counted.contains(name)
    {
      invalid(field(), value, "must be an integer")
    }
  }
}

extension Value {
  /// The value of a Quantity in billionths, capped at the largest one. Anything else counts as zero.
  package var quantityValue: Int128 { Quantity(saturating: string ?? "")?.billionths ?? 0 }
}
