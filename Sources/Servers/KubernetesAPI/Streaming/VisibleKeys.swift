internal import KeelsonAPIMachinery
internal import KeelsonAccess
internal import KeelsonAuthorization
internal import KeelsonMVCC
internal import KeelsonPrimitives

/// The keys of a resource that a filtered list or watch may show.
struct VisibleKeys: Sendable {
  private let namespaces: Set<ByteString>
  private let granted: Revision
  private let type: ResourceType

  /// Returns nil if nothing is hidden.
  init?(_ visibility: Visibility?, of type: ResourceType) {
    guard let visibility, let namespaces = visibility.namespaces else { return nil }
    (self.namespaces, granted, self.type) = (namespaces, visibility.granted, type)
  }

  /// Returns whether a later decision shows the same keys, and none was hidden in between.
  func isConfirmed(by later: Visibility?) -> Bool {
    later.map { $0.namespaces == namespaces && $0.granted <= granted } ?? false
  }

  func contains(_ record: Record) -> Bool {
    type.identity(ofKey: record.key).map { namespaces.contains($0.namespace ?? $0.name) } ?? false
  }

  /// Returns the visible parts of a range, in key order.
  func ranges(in keys: KeyRange) -> [KeyRange] {
    let all = namespaces.map { name in
      type.isNamespaced
        ? KeyRange.prefix(type.prefix(namespace: name))
        : KeyRange(type.key(namespace: nil, name: name))
    }
    return all.compactMap { $0.divided(by: keys).inside }.sorted {
      isOrdered($0.key, before: $1.key)
    }
  }
}

extension APIError {
  /// It has no revision, because the last one that a watch has read may be that of a hidden object.
  static let visibilityChanged = APIError(
    410, "Expired", "the namespaces that you may see have changed; list again")
}
