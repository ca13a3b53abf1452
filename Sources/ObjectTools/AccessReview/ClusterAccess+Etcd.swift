internal import KeelsonAPIMachinery
internal import KeelsonAccess
internal import KeelsonPrimitives

/// The users of the etcd API who can reach the keys of objects.
extension ClusterAccess {
  /// The users who can download every key. Root is one of them.
  var snapshotUsers: [User] {
    guard let etcd, etcd.isEnabled else { return [] }
    return etcd.userNames.compactMap(etcd.user).filter {
      $0.isRoot || etcd.grants($0.name)?.maintenance.contains(.snapshot) == true
    }
  }

  /// Returns the key of an object, or the prefix of several, or of all objects without a type.
  func keys(of type: ResourceType?, named name: ByteString, in namespace: ByteString) -> KeyRange {
    guard let type else { return .prefix(root) }
    let namespace = type.isNamespaced && !namespace.isEmpty ? namespace : nil
    let isCollection = name.isEmpty || type.isNamespaced && namespace == nil
    let key =
      isCollection ? type.prefix(namespace: namespace) : type.key(namespace: namespace, name: name)
    let stored = root + key.dropFirst(ResourceType.root.utf8.count)
    return isCollection ? .prefix(stored) : KeyRange(stored)
  }

  /// Returns the users besides root who may use all of the keys, or some, with their permissions.
  func etcdUsers(of keys: KeyRange, isRead: Bool, needsAll: Bool = true) -> [(
    name: AccessName, roles: ByteString, rule: ByteString
  )] {
    guard let etcd, etcd.isEnabled else { return [] }
    return etcd.userNames.compactMap { name in
      guard let held = etcd.grants(name), !held.isRoot,
        !needsAll || (isRead ? held.readable : held.writable).covers(keys)
      else { return nil }

      // The ranges of several roles may cover the keys only together.
      var (roles, ranges) = ([ByteString](), [ByteString]())
      for role in held.roles.compactMap(etcd.role) {
        let relevant = role.permissions.filter {
          (isRead ? $0.kind.allowsRead : $0.kind.allowsWrite)
            && keys.divided(by: $0.keys).inside != nil
        }
        if !relevant.isEmpty { roles.append("\(role.name)") }
        ranges += relevant.map { Self.text(of: $0.keys) }
      }
      let rule = (isRead ? "read " : "write ") + ranges.joined(separator: ", ")
      return ranges.isEmpty ? nil : (name, roles.joined(separator: ","), rule)
    }
  }

  private static func text(of keys: KeyRange) -> ByteString {
    let start = ByteString(decoding: keys.key.drop { $0 == 0 })
    if keys.isSingleKey { return start }
    if keys == .prefix(keys.key) { return start + "*" }
    return "[\(start), \(keys.isOpen ? "" : ByteString(decoding: keys.end)))"
  }
}
