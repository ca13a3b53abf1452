package import KeelsonAPIMachinery
internal import KeelsonAuthorization
package import KeelsonDocuments
package import KeelsonKinds
internal import KeelsonObjectPrinting
package import KeelsonPrimitives
package import KeelsonStoredObjects

package struct ImportOptions: Sendable {
  /// The only namespace that objects may have, if any.
  package var namespace: ByteString?
  /// The namespace of objects that name none, unless `namespace` is set.
  package var defaultNamespace = "default"
  package var isDryRun = false
  /// Whether events include a diff.
  package var showsDifferences = false
  package var validation = ValidationMode.strict
  package var concurrency = 16
  /// If set, applied objects that match this selector and are not in the files are deleted.
  package var prune: LabelSelector?
  /// Whether a Namespace or a CRD is pruned although it holds other objects.
  package var prunesContents = false
  /// Whether custom resources without a CRD are skipped.
  package var ignoresMissingSchemas = false
  /// For validation, the release whose kinds and fields exist.
  package var release = KubernetesRelease.newest
  /// For validation, the kinds to leave out: `KIND` or `APIVERSION/KIND`.
  package var skippedKinds: [ByteString] = []
  /// For validation, whether strings may contain `UnknownValues.marker`.
  package var hasUnknownValues = false
  /// For validation, the files whose objects are in the cluster, but are not reported.
  package var contextFiles: Set<ByteString> = []
  package var limits = DocumentLimits()

  /// The kinds that are known before the store's and the input's CRDs are read.
  var kinds = ResourceTable.kubernetes
  /// For validation, the kinds whose schemas were looked up in catalogs.
  var kindsWithoutCRD: Set<GroupVersionKind> = []
  /// For validation, the CEL source of each admission policy, by its name.
  var policySources: [ByteString: ByteString] = [:]
  var membership: Membership?
  /// Whether any error discards the whole plan, so that prunes need not wait for the input.
  var isAllOrNothing = false
  var objectsMax = Int.max
  var parsingStepsMax = Int.max
  /// Whether there is no cluster, so that the objects which the input refers to are assumed.
  var isOffline = false

  package init() {}
}

package enum ImportEvent: Sendable {
  /// An object was applied. `difference` is empty unless `showsDifferences` is set.
  case imported(Manifest, ImportAction, difference: ByteString)
  case pruned(ObjectReference, difference: ByteString)
  /// In a diff, the `key` of a changed role or binding, and the new `object` unless it is pruned.
  case changedAccess(Value)
  /// The same for an object of the `relatedTypes`. The data of a Secret is masked.
  case changedRelated(Value)
  /// An object was left out on purpose.
  case skipped(ManifestError)
  /// An object was not applied, or a file could not be read.
  case failed(ManifestError)
  case warned(ManifestError)
  /// The total bytes read over all passes.
  case progressed(bytes: Int)

  /// The resources that decide what a right leads to.
  package static let relatedTypes: [ResourceType] =
    [
      .secrets, .namespaces, .serviceAccounts, .nodes, .pods, .mutatingWebhookConfigurations,
      .validatingWebhookConfigurations, .mutatingAdmissionPolicies,
    ] + ResourceTable.kubernetes.types.filter { $0.strategy.traits.podTemplatePath != nil }

  /// Returns nil unless the object matters for an access review.
  init?(changingAccess reference: ObjectReference, to object: Value?) {
    let isRBAC = RBACIndex.follows(reference.type)
    guard isRBAC || Self.relatedTypes.contains(where: { reference.type.isA($0) }) else {
      return nil
    }
    let key = Value.string(ByteString(decoding: reference.key))
    let change = Value.object(["key": key]).with("object", object.map(ObjectDifference.shown))
    self = isRBAC ? .changedAccess(change) : .changedRelated(change)
  }
}

package struct ImportSummary: Hashable, Sendable {
  package var created = 0
  package var configured = 0
  package var unchanged = 0
  /// The number of pruned objects; nil if pruning was not requested.
  package var pruned: Int?
  package var skipped = 0
  /// The number of objects and files with errors.
  package var failed = 0

  package var applied: Int { created + configured + unchanged }
  package var objects: Int { applied + skipped + failed + (pruned ?? 0) }

  /// The summary, such as `3 created, 1 configured, 0 unchanged, 0 failed`.
  package var text: ByteString {
    "\(created) created, \(configured) configured, \(unchanged) unchanged, "
      + (pruned.map { "\($0) pruned, " } ?? "") + (skipped > 0 ? "\(skipped) skipped, " : "")
      + "\(failed) failed"
  }

  mutating func add(_ count: Int, to action: ImportAction) {
    switch action {
    case .created: created += count
    case .configured, .replaced: configured += count
    case .unchanged: unchanged += count
    case .pruned: pruned = (pruned ?? 0) + count
    }
  }
}
