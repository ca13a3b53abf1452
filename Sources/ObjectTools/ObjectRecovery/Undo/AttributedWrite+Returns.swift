internal import KeelsonDependencies
internal import KeelsonDocuments
internal import KeelsonPrimitives
internal import KeelsonSerialization

extension ArraySlice<AttributedWrite> {
  /// Returns the writes to one key as if its object had never gone, where others have deleted it and
  /// created it again with the same content, as a team's undo does. The earlier states get the new identity.
  func joiningReturns(besides isSelected: (AttributedWrite) -> Bool) -> ArraySlice<AttributedWrite>
  {
    var joined: [AttributedWrite] = []
    for write in self {
      guard write.kind == .creation, !isSelected(write), let created = write.entry.state,
        let start = joined.lastIndex(where: { $0.kind != .finalization }), start > 0,
        joined[start].kind == .deletion, !isSelected(joined[start]), let former = joined[start].old,
        joined[0].old?.uid == former.uid,
        PastObject(former, of: write.type).isRecreated(as: write.object)
      else {
        joined.append(write)
        continue
      }

      joined.removeSubrange(start...)
      let owners = [former, created].map { ObjectMetadata($0.value)?.owners.map(\.uid) ?? [] }
      let successors = Dictionary(zip(owners[0], owners[1])) { $1 }
      for index in joined.indices {
        joined[index].old = joined[index].old?.withIdentity(of: created, owners: successors, write)
        joined[index].entry.record = joined[index].entry.record.withIdentity(
          of: created, owners: successors, write)
      }
    }
    return joined[...]
  }
}

extension StoredRecord {
  fileprivate func withIdentity(
    of successor: StoredRecord, owners: [ByteString: ByteString], _ write: AttributedWrite
  )
    -> StoredRecord
  {
    guard let identity = successor.object?["metadata"], isWhollyKnown,
      let renamed = object?.renamingOwners(owners).withMetadata({ metadata in
        for field: ByteString in ["creationTimestamp", "uid"] {
          metadata[field] = identity[field]
        }
      }), let encoded = try? ObjectCodec.encodeForStorage(renamed, write.type)
    else { return self }
    return StoredRecord(key: key, value: encoded.bytes, modRevision: modRevision)
  }
}
