internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonManifestRepositories
internal import KeelsonObjectSources
internal import KeelsonPrimitives

extension ObjectSource {
  /// Returns nil if the cluster does not tell, as when the user may not read Secrets.
  func has(_ name: ObjectName, among kinds: ResourceTable) async -> Bool? {
    guard let group = name.group else { return nil }
    guard let type = kinds.types(inGroup: group).first(where: { $0.kind == name.kind }) else {
      return false
    }

    var found = false
    // A name without a namespace may be in any.
    let isAnywhere = type.isNamespaced && name.namespace.isEmpty
    let selection = ObjectSelection(
      type, in: isAnywhere ? nil : name.namespace, named: isAnywhere ? nil : name.name)
    do {
      try await list(selection) {
        found = found || $0.value?.string("metadata", "name") == name.name
      }
      .require()
    } catch { return nil }
    return found
  }
}
