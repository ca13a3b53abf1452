internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonPrimitives
internal import KeelsonRegistry
internal import KeelsonSerialization

extension Outcome {
  /// Rejects CRDs with a name of another one. The older CRD would win, and the live one not be served.
  func crdNameConflicts(among candidates: [Int]) -> [Int: RecoveryConflict] {
    var holders = state.crdNames
    var found: [Int: RecoveryConflict] = [:]
    let crds = candidates.filter { steps[$0].type.isA(.customResourceDefinitions) }

    for index in crds.sorted(by: { steps[$0].revision > steps[$1].revision }) {
      let crd = steps[index].object
      let names = CRDName.accepted(for: crd.record.object ?? .emptyObject)
      if let taken = names.first(where: { holders[$0, default: crd.name] != crd.name }) {
        found[index] = .crdNameIsTaken(taken.text, by: holders[taken] ?? "")
        continue
      }
      for name in names {
        holders[name] = crd.name
      }
    }
    return found
  }

  /// Rejects a write that leaves a custom resource in a version which its CRD lacks. kube-apiserver
  /// could then neither list its kind nor delete it.
  func versionConflict(of step: RecoveryStep) -> RecoveryConflict? {
    if step.type.isA(.customResourceDefinitions) {
      guard let past = CRDShape(step.object.record), let live = CRDShape(step.live) else {
        return nil
      }
      if let version = live.storedVersions.first(where: { !past.storedVersions.contains($0) }) {
        return .lacksStoredVersion(version)
      }
      if let version = live.storedVersions.first(where: { !past.versions.contains($0) }) {
        return .dropsStoredVersion(version)
      }
      return live.kind == past.kind && live.scope == past.scope ? nil : .liveCRDHasOtherShape
    }

    guard let (crd, object) = crdAndObject(of: step) else { return nil }
    let scope: ByteString = step.namespace == nil ? "Cluster" : "Namespaced"
    guard crd.kind == object.string("kind"), crd.scope == scope else { return .crdHasOtherShape }
    return crd.versions.contains(object.version) ? nil : .crdLacksVersion(object.version)
  }

  /// Notes the versions that a CRD may drop, because its status does not count them as stored.
  func versionNotices() -> [RecoveryNotice] {
    steps.compactMap { step in
      guard step.isWritten, let (crd, object) = crdAndObject(of: step),
        !crd.storedVersions.contains(object.version)
      else { return nil }
      return .unstoredVersion(resource: step.type.qualifiedName, version: object.version)
    }
  }

  private func crdAndObject(of step: RecoveryStep) -> (CRDShape, Value)? {
    guard let crd = step.object.crdKey.flatMap({ crds[$0] }), let object = step.object.record.object
    else { return nil }
    return (crd, object)
  }
}

/// The fields of a CRD that its stored objects depend on.
struct CRDShape {
  let kind: ByteString
  let scope: ByteString
  let versions: [ByteString]
  let storedVersions: [ByteString]

  init?(_ record: StoredRecord?) {
    guard let crd = record?.object else { return nil }
    kind = crd.string("spec", "names", "kind")
    scope = crd.string("spec", "scope", or: "Namespaced")
    // The API `v1beta1`, in which CRDs are stored, also has a field for a single version.
    versions =
      [crd.string("spec", "version")] + crd.list("spec", "versions").map { $0.string("name") }
    storedVersions = crd.list("status", "storedVersions").compactMap(\.string)
  }
}

extension Value {
  fileprivate var version: ByteString {
    ResourceTable.groupAndVersion(string("apiVersion")).version
  }
}
