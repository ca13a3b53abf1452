internal import KeelsonAPIMachinery
internal import KeelsonMVCC
internal import KeelsonMember
internal import KeelsonPrimitives

extension ReadContext {
  /// Returns the revision at which a namespace was created, or zero if there is none. It does not block.
  ///
  /// RBAC knows only names and today's bindings. So a right in a namespace reaches back only to this
  /// revision: what lies before belongs to an earlier namespace of the same name.
  func creation(of namespace: ByteString) -> Revision {
    if namespace.isEmpty { return .zero }
    let key = ResourceType.namespaces.key(namespace: nil, name: namespace)
    return member.store.get(key, in: 0..<key.count).record?.createRevision ?? .zero
  }
}
