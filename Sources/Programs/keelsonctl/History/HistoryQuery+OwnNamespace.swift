internal import KeelsonAPIMachinery
internal import KeelsonObjectSources
internal import KeelsonPrimitives
internal import KeelsonSourceClients

extension HistoryQuery {
  /// Narrows a query for all namespaces to the context's, if the user may not read them all.
  mutating func keepWithinRights(in source: any ObjectSource) async throws {
    guard namespace == nil, type?.isNamespaced != false, let member = source as? APISource,
      try await member.deniesHistory("read")
    else { return }
    namespace = ByteString(member.announcedNamespace())
  }
}

extension APISource {
  /// Returns the context's namespace for a command whose default is all, and says so.
  func announcedNamespace() -> String {
    Output.writeError(
      "Using the namespace \(traits.namespace), because you lack this right in all namespaces\n")
    return traits.namespace
  }
}
