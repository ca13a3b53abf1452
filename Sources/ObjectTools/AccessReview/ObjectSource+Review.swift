package import KeelsonAPIMachinery
internal import KeelsonDocuments
package import KeelsonObjectSources
package import KeelsonPrimitives
internal import KeelsonSerialization
internal import KeelsonStoredObjects

extension ObjectSource {
  /// Calls `body` for each object that the user may read, and returns why others are missing, if so.
  package func readAvailable(
    _ type: ResourceType, in namespace: ByteString?, _ body: (SourceObject) -> Void
  ) async throws -> ByteString? {
    guard let gap = try await attempt(type, in: namespace, body) else { return nil }
    guard gap.isDenial, type.isNamespaced, namespace == nil else { return gap.reason }

    // The user may still have the right in some namespaces.
    var names: Set = [ByteString(traits.namespace)]
    _ = try await attempt(.namespaces, in: nil) {
      names.insert($0.value?.string("metadata", "name") ?? "")
    }
    var read: [ByteString] = []
    for name in names.sorted() where try await attempt(type, in: name, body) == nil {
      read.append(name)
    }
    return read.isEmpty ? gap.reason : "those outside \(read.joined(separator: ", "))"
  }

  private func attempt(
    _ type: ResourceType, in namespace: ByteString?, _ body: (SourceObject) -> Void
  ) async throws -> (reason: ByteString, isDenial: Bool)? {
    var selection = ObjectSelection(type, in: namespace)
    if type.isA(.secrets) { selection.fieldHint = "type=kubernetes.io/service-account-token" }
    var hasEncrypted = false
    do {
      let completeness = try await list(selection) { object in
        if case .stored(let record) = object, record.value.starts(with: "k8s:enc:".utf8) {
          hasEncrypted = true
        } else {
          body(object)
        }
      }
      if case .partial(let lacking) = completeness { return (lacking, false) }
    } catch let failure as StoreFailure {
      return (failure.message, false)
    } catch let failure as SourceFailure where failure.status == 403 || failure.status == 404 {
      return (ByteString(failure.message), true)
    }
    return hasEncrypted ? ("some are encrypted; give --encryption-provider-config", false) : nil
  }
}
