internal import KeelsonAPIMachinery
internal import KeelsonPrimitives

/// Something that a namespace may use only if it has a quota for it.
///
/// Source: "Limit PriorityClass consumption by default" in https://kubernetes.io/docs/concepts/policy/resource-quotas.
package struct LimitedResource: Hashable, Sendable {
  private let group: ByteString
  private let resource: ByteString
  /// Parts of the names of quota resources, such as `.storageclass.storage.k8s.io/requests.storage`.
  private let nameParts: [ByteString]
  private let scopes: [QuotaSelector]

  /// Reads a ResourceQuotaConfiguration.
  static func all(in configuration: ConfigurationField) throws -> [LimitedResource] {
    if try configuration["kind"].string() == "Configuration" {
      try configuration.requireKind("Configuration", group: "resourcequota.admission.k8s.io")
    } else {
      try configuration.requireKind("ResourceQuotaConfiguration")
    }
    try configuration.allow("apiVersion", "kind", "limitedResources")
    return try configuration["limitedResources"].elements().map(LimitedResource.init)
  }

  private init(_ entry: ConfigurationField) throws {
    try entry.allow("apiGroup", "resource", "matchContains", "matchScopes")
    group = try entry["apiGroup"].string()
    resource = try entry["resource"].required()
    nameParts = try entry["matchContains"].elements().map { try $0.required() }
    scopes = try entry["matchScopes"].elements().map { scope in
      try scope.allow("scopeName", "operator", "values")
      return QuotaSelector(
        scope: try scope["scopeName"].choice(
          "BestEffort", "NotBestEffort", "Terminating", "NotTerminating", "PriorityClass",
          "CrossNamespacePodAffinity", "VolumeAttributesClass"),
        comparison: try scope["operator"].choice("In", "NotIn", "Exists", "DoesNotExist"),
        classes: Set(try scope["values"].elements().map { try $0.string() }))
    }
  }

  func applies(to type: ResourceType) -> Bool { type.group == group && type.plural == resource }

  /// Returns why an object may not use `amounts`, or nil if the quotas cover all of it that is limited.
  func errorMessage(
    for object: CountedObject, _ type: ResourceType, using amounts: ResourceList, _ quotas: [Quota]
  ) -> ByteString? {
    let matching = quotas.filter { $0.concerns(object, type) }
    let uncovered = amounts.names.filter { name in
      nameParts.contains { name.firstRange(of: $0) != nil }
        && !matching.contains { $0.hard[name] != nil }
    }
    if !uncovered.isEmpty {
      return "insufficient quota to consume: \(uncovered.joined(separator: ","))"
    }

    let coveredScopes = quotas.flatMap(\.selectors).filter(object.matches).map(\.scope)
    let missing = scopes.filter { object.matches($0) && !coveredScopes.contains($0.scope) }
    if missing.isEmpty { return nil }
    let texts = missing.map {
      "{\($0.scope) \($0.comparison) [\($0.classes.sorted().joined(separator: " "))]}"
    }
    return "insufficient quota to match these scopes: [\(texts.joined(separator: " "))]"
  }
}
