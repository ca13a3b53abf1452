internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonKinds
internal import KeelsonPrimitives
internal import KeelsonSerialization

/// Deletes the contents of terminating namespaces, and then removes their `kubernetes` finalizer.
struct NamespaceController: ObjectController {
  static let names = ["namespace", "namespace-controller"]

  private static let finalizer = "kubernetes"

  /// The deletion progress, by Namespace key.
  private var removals: [Bytes: ContentDeleter] = [:]
  private var barrier = FeedBarrier()

  func watches(_ type: ResourceType) -> Bool { type.isNamespaced || type.isA(.namespaces) }

  func isAffected(by object: ObservedObject) -> Bool {
    object.type.isA(.namespaces) || object.record == nil && !removals.isEmpty
  }

  mutating func observe(_ object: ObservedObject, _ queue: inout WorkQueue) {
    if object.type.isA(.namespaces) {
      let isDeleted = object.record.flatMap { ObjectMetadata($0.value) }?.isDeleted ?? true
      if isDeleted { queue.add(object.key) }
    } else if object.record == nil, !removals.isEmpty, let namespace = object.namespace {
      let key = ResourceType.namespaces.key(namespace: nil, name: namespace)
      if removals[key]?.objectWasDeleted() ?? false { queue.add(key) }
    }
  }

  mutating func reconcile(
    _ key: Bytes, in view: some StoreView, _ pass: inout ControllerPass
  ) throws(StoreFailure) {
    guard let record = try view.record(key),
      let name = ResourceType.namespaces.identity(ofKey: key)?.name, !name.isEmpty,
      let metadata = ObjectMetadata(record.value),
      let namespace = try? record.object(.namespaces, in: "v1"),
      namespace.metadata[\.deletionTimestamp] != nil
    else { return forget(key) }
    guard Namespace(namespace).spec.finalizers.contains(Self.finalizer) else {
      // As with kube-controller-manager, this tells a recovery that no further object is deleted.
      if Namespace(namespace).status.phase == .active {
        let confirmed = Namespace(namespace).changed { $0.status.phase = .terminating }
        pass.replace("status", .namespaces, confirmed.raw)
      }
      return forget(key)
    }
    // A CRD that has not been observed yet could have objects in the namespace.
    guard barrier.admits(record, metadata, &pass) else { return }
    let types = pass.storedKinds.types(including: view.resourcePrefixes(in: name))
    let isAtEnd = try removals[key, default: ContentDeleter()].advance(
      types.filter(\.isNamespaced), in: name, of: view, &pass)
    guard isAtEnd, let removal = removals[key], removal.deletions == 0 else { return }

    var sweep: ExtensionSweep? = ExtensionSweep()
    // Like all other objects, those of extensions outlive the pods.
    if let extensions = pass.extensions, removal.remaining["pods."] == nil {
      sweep = extensions.sweep(namespace: name, uid: metadata.uid)
    }
    if sweep != ExtensionSweep() { pass.requeue(after: 1) }
    if let sweep { finish(namespace, removal, sweep, &pass) }
  }

  private mutating func forget(_ key: Bytes) {
    removals[key] = nil
    barrier.update(key, nil)
  }

  /// Reports the remaining content in the namespace's conditions, or finalizes the namespace if it is empty.
  private func finish(
    _ namespace: Value, _ removal: ContentDeleter, _ sweep: ExtensionSweep,
    _ pass: inout ControllerPass
  ) {
    var conditions = StatusConditions(of: namespace, time: pass.time)
    removal.describe(with: sweep, in: &conditions)
    if conditions.conditions != Namespace(namespace).status.conditions.values {
      // The status update triggers another reconciliation.
      pass.replace("status", .namespaces, conditions.applied(to: namespace))
    } else if removal.isEmpty, sweep == ExtensionSweep() {
      var namespace = Namespace(namespace)
      namespace.spec.finalizers.values.removeAll { $0 == Self.finalizer.raw }
      pass.replace("finalize", .namespaces, namespace.raw)
    }
  }
}

extension ContentDeleter {
  /// Sets the namespace's deletion conditions from the results of the last attempt to delete its contents.
  fileprivate func describe(with sweep: ExtensionSweep, in conditions: inout StatusConditions) {
    let failures = failures + sweep.failures
    let remaining = remaining.merging(sweep.remaining, uniquingKeysWith: +)
    func list(_ counts: [ByteString: Int], _ words: ByteString) -> ByteString {
      counts.map { "\($0.key) \(words) \($0.value) resource instances" }.sorted()
        .joined(separator: ", ")
    }
    if sweep.undiscovered.isEmpty {
      conditions.set(
        "NamespaceDeletionDiscoveryFailure", false, "ResourcesDiscovered",
        "All resources successfully discovered")
    } else {
      conditions.set(
        "NamespaceDeletionDiscoveryFailure", true, "DiscoveryFailed",
        "Discovery failed for some groups, \(sweep.undiscovered.count) failing: "
          + sweep.undiscovered.joined(separator: ", "))
    }
    conditions.set(
      "NamespaceDeletionGroupVersionParsingFailure", false, "ParsedGroupVersions",
      "All legacy kube types successfully parsed")
    if failures.isEmpty {
      conditions.set(
        "NamespaceDeletionContentFailure", false, "ContentDeleted",
        "All content successfully deleted, may be waiting on finalization")
    } else {
      conditions.set(
        "NamespaceDeletionContentFailure", true, "ContentDeletionFailed",
        "Failed to delete all resource types, \(failures.count) remaining: "
          + failures.sorted().joined(separator: ", "))
    }
    if remaining.isEmpty {
      conditions.set(
        "NamespaceContentRemaining", false, "ContentRemoved", "All content successfully removed")
    } else {
      conditions.set(
        "NamespaceContentRemaining", true, "SomeResourcesRemain",
        "Some resources are remaining: \(list(remaining, "has"))")
    }
    if finalizers.isEmpty {
      conditions.set(
        "NamespaceFinalizersRemaining", false, "ContentHasNoFinalizers",
        "All content-preserving finalizers finished")
    } else {
      conditions.set(
        "NamespaceFinalizersRemaining", true, "SomeFinalizersRemain",
        "Some content in the namespace has finalizers remaining: \(list(finalizers, "in"))")
    }
  }
}
