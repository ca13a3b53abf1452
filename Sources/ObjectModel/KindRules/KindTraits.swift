package import KeelsonAPIMachinery
package import KeelsonPrimitives

/// The constant properties of a kind.
package struct KindTraits: Sendable {
  /// The syntax of `metadata.name`.
  package var nameRule = NameRules.Rule.subdomain
  package var generation = GenerationPolicy.unset
  /// Whether the strategy implements `normalize`, `withOwnedDefaults` or `prepareForRead`. A read must then decode a
  /// stored object to tell whether it lacks a default.
  package var defaultsWholeObjects = false
  /// Whether a PUT creates an object that does not exist.
  package var allowsCreateOnUpdate = false
  /// Whether a PUT may omit `metadata.resourceVersion`.
  package var allowsUnconditionalUpdate = true
  /// Whether a create request can set the status, although the kind has a `status` subresource.
  package var keepsStatusOnCreate = false
  /// Whether writes allocate and release ClusterIPs and NodePorts.
  package var allocatesAddresses = false
  /// The path of the template from which a controller creates Pods or Jobs.
  package var podTemplatePath: [ByteString]?
  /// Large fields of `spec` or `status` that a write to `status` need not decode, unless it changes
  /// them. Neither need a deletion and a patch that leaves `spec` alone. A pod template is skipped too, except by that
  /// patch. A rule that needs one must report an error without it.
  package var unreadByStatus: [[ByteString]] = []
  /// Whether updates may generally change the template at `podTemplatePath`.
  package var hasMutableTemplate = true
  package var finalizerDomains = FinalizerDomains.required
  /// The group that `Invalid` errors name; nil for the group of the request.
  package var errorGroup: ByteString?
  /// Where the object's name appears in DNS, for the warning that it is not a DNS label.
  package var useOfNameInDNS: ByteString?
  /// Whether `warnings` also runs for updates that change neither `spec` nor `metadata`.
  package var warnsOnEveryUpdate = false
  /// Whether a write to `status` can change labels, annotations and finalizers, as the controllers of older kinds do.
  package var statusWritesMetadata = true
  /// Whether a DELETE responds with the object instead of a `Status`.
  package var returnsDeletedObject = false
  /// Whether the garbage collector handles the kind. If not, propagation policies add no finalizer.
  package var isGarbageCollected = true
  /// Whether a DELETE orphans the dependents if neither its options nor the object's finalizers name a policy.
  package var orphansDependentsByDefault = false
  /// Whether table rows carry the condition `Completed`.
  package var marksCompletedRows = false

  /// Creates the traits of most kinds, with the differences that `change` makes.
  package init(_ change: (inout KindTraits) -> Void = { _ in }) { change(&self) }
}

/// When the name of a finalizer needs a domain, unless Kubernetes defines it.
package enum FinalizerDomains: Sendable {
  case optional, requiredOnCreate, required
}

/// How the server maintains `metadata.generation`.
package enum GenerationPolicy: Sendable {
  case unset
  /// The generation is always 1.
  case constant
  /// The generation is incremented by every change outside `metadata` and `status`.
  case countsChanges
  case countsChangesAndAnnotations
  /// An empty list or map in a request also counts, because kube-apiserver compares it with the stored nil.
  case countsChangesAndEmptyValues
}
