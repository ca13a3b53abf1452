internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonPrimitives
internal import KeelsonRegistry
internal import KeelsonSerialization
internal import KeelsonStoredObjects

extension RecoveryPlan {
  /// Rejects CRDs with a name of another one. The older CRD would win, and the live one not be served.
  mutating func checkCRDNames(in store: some WritableObjectStore) async throws(StoreFailure) {
    let written = items.indices.filter {
      items[$0].isWritten && items[$0].past.type.isA(.customResourceDefinitions)
    }
    if written.isEmpty { return }
    var holders: [CRDName: ByteString] = [:]
    for crd in try await store.storedCRDs().compactMap({ CRDName.holder($0.value, at: $0.key) }) {
      for name in CRDName.accepted(for: crd) { holders[name] = crd.string("metadata", "name") }
    }

    for index in written.sorted(by: { items[$0].revision > items[$1].revision }) {
      let past = items[index].past
      let names = CRDName.accepted(for: StoredValue(past.record.value).object ?? .emptyObject)
      if let taken = names.first(where: { holders[$0, default: past.name] != past.name }) {
        items[index].action = .conflict(
          "crd/\(holders[taken] ?? "") has its name \"\(taken.text)\"")
      } else {
        for name in names { holders[name] = past.name }
      }
    }
  }

  /// Rejects writes that leave a custom resource in a version which its CRD lacks. kube-apiserver
  /// could then neither list its kind nor delete it.
  mutating func checkAPIVersions(_ live: [Bytes: StoredRecord]) {
    var crds: [Bytes: Value] = [:]
    for key in Set(items.compactMap(Self.crdKey)) {
      crds[key] = live[key].flatMap { StoredValue($0.value).object }
    }

    for (index, item) in items.enumerated()
    where item.isWritten && item.past.type.isA(.customResourceDefinitions) {
      guard let past = StoredValue(item.past.record.value).object else { continue }
      let current = item.live.flatMap { StoredValue($0.value).object } ?? .emptyObject
      if let version = Self.storedVersions(of: current).first(where: {
        !Self.storedVersions(of: past).contains($0)
      }) {
        items[index].action = .conflict(
          "its status lacks the version \(version), in which objects are stored")
      } else if item.live != nil, Self.shape(of: current) != Self.shape(of: past) {
        items[index].action = .conflict(
          "the live CRD has another kind or scope, which its objects need")
      } else {
        crds[item.past.record.key] = past
      }
    }

    for (index, item) in items.enumerated() where item.isWritten {
      guard let key = Self.crdKey(of: item), let crd = crds[key],
        let object = StoredValue(item.past.record.value).object
      else { continue }
      let version = ResourceTable.groupAndVersion(object.string("apiVersion")).version
      let scope: ByteString = item.namespace == nil ? "Cluster" : "Namespaced"
      if Self.shape(of: crd) != [object.string("kind"), scope] {
        items[index].action = .conflict("its CRD now has another kind or scope")
      } else if !Self.has(version, crd) {
        items[index].action = .conflict(
          "its CRD has dropped the version \(version); add that version with its conversion first")
      } else if !Self.storedVersions(of: crd).contains(version) {
        let note: ByteString =
          "write the recovered \(item.past.type.qualifiedName) again before their CRD drops the version \(version)"
        if !notes.contains(note) { notes.append(note) }
      }
    }
  }

  static func crdKey(of item: Item) -> Bytes? {
    guard item.past.type.isCustom else { return nil }
    return ResourceType.customResourceDefinitions.key(
      namespace: nil, name: item.past.type.qualifiedName)
  }

  private static func has(_ version: ByteString, _ crd: Value) -> Bool {
    // The API `v1beta1`, in which CRDs are stored, also has a field for a single version.
    crd.string("spec", "version") == version
      || crd.list("spec", "versions").contains { $0.string("name") == version }
  }

  private static func shape(of crd: Value) -> [ByteString] {
    [crd.string("spec", "names", "kind"), crd.string("spec", "scope", or: "Namespaced")]
  }

  private static func storedVersions(of crd: Value) -> [ByteString] {
    crd.list("status", "storedVersions").compactMap(\.string)
  }
}
