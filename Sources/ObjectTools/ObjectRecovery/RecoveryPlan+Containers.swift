internal import KeelsonAPIMachinery
internal import KeelsonPrimitives
internal import KeelsonSerialization

extension RecoveryPlan {
  /// Rejects objects whose namespace or CRD is missing or being deleted.
  mutating func checkContainers(_ live: [Bytes: StoredRecord]) {
    let created = Set(items.filter(\.isWritten).map(\.past.record.key))
    let absent = Set(items.filter { !$0.isWritten && $0.live == nil }.map(\.past.record.key))
    for (index, item) in items.enumerated() where item.isWritten {
      let crd = Self.crdKey(of: item).flatMap { live[$0] }
      if item.past.type.isTerminating
        || crd.flatMap({ ObjectMetadata($0.value) })?.isDeleted == true
      {
        items[index].action = .conflict("its CRD is being deleted")
      } else if let key = Self.crdKey(of: item), absent.contains(key) {
        items[index].action = .conflict("its CRD cannot be recovered")
      }
      guard let key = Self.namespaceKey(of: item), !created.contains(key) else { continue }
      if let record = live[key] {
        if ObjectMetadata(record.value)?.isDeleted == true {
          items[index].action = .conflict("its namespace is being deleted")
        }
      } else {
        items[index].action = .conflict(
          "its namespace is gone; recover namespace/\(item.namespace ?? "")")
      }
    }
  }

  /// Rejects RoleBindings that would return into another Namespace of the same name.
  mutating func checkBindings(_ live: [Bytes: StoredRecord]) {
    let namespaces = records(afterWritingTo: live)
    for (index, item) in items.enumerated()
    where item.isWritten && item.past.type.isA(.roleBindings) && !item.past.isNamed {
      guard let key = Self.namespaceKey(of: item), let namespace = namespaces[key] else { continue }
      if namespace.isEncrypted, namespace.modRevision > item.revision {
        items[index].action = .conflict(
          "its encrypted namespace may be another one of that name; give --encryption-provider-config"
        )
      } else if let uid = item.past.namespaceUID, ObjectMetadata(namespace.value)?.uid != uid {
        items[index].action = .conflict(
          "it would grant rights in another namespace of that name; name it to recover it")
      }
    }
  }

  /// Keeps the contents of two past Namespaces of one name apart. They may belong to different teams.
  mutating func checkNamespaceUIDs() {
    var accepted: [ByteString: [ByteString?]] = [:]
    for item in items where item.past.type.isA(.namespaces) {
      accepted[item.past.name] = [item.past.metadata?.uid, item.isWritten ? nil : item.liveUID]
    }

    for (index, item) in items.enumerated() where item.isWritten && !item.past.isNamed {
      guard let own = item.past.namespaceUID, accepted[item.namespace ?? ""]?.contains(own) == false
      else { continue }
      items[index].action = .conflict(
        "it belonged to another namespace of that name; name it to recover it")
    }
  }

  mutating func noteReusedNamespaces(_ planned: [Bytes: StoredRecord]) {
    var names: Set<ByteString> = []
    for item in items where item.isWritten {
      guard let own = item.past.namespaceUID, let key = Self.namespaceKey(of: item),
        let namespace = planned[key].flatMap({ ObjectMetadata($0.value) }), namespace.uid != own
      else { continue }
      names.insert(item.namespace ?? "")
    }
    notes += names.sorted().map {
      "objects return into another namespace with the name \($0); check who can read them there"
    }
  }

  static func namespaceKey(of item: Item) -> Bytes? {
    item.namespace.map { ResourceType.namespaces.key(namespace: nil, name: $0) }
  }
}
