internal import KeelsonDependencies
internal import KeelsonOperations
internal import KeelsonPrimitives
internal import KeelsonSerialization

/// A Helm command begins and ends with a write to its record. Behind a kube-apiserver, some writes in
/// between can lack their user, so that an author or an operation selects only a part of it.
extension UndoSearch {
  /// Returns the releases whose command has begun before the selected writes, or has others among them.
  /// One that ends after them has changed its record since, which is a conflict.
  /// - Parameter left: the writes of people in the period that are not selected.
  func splitReleases(besides left: [AttributedWrite]) -> [ByteString] {
    guard selection.author != nil || selection.operation != nil else { return [] }
    let unselected = byRelease(left)
    let split = byRelease(writes.filter(isSelected)).filter { release, own in
      if beginsEarlier(own.filter { HelmRelease.isRecord($0.entry.record) }) { return true }
      let span = own[0].entry.record.modRevision...own[own.count - 1].entry.record.modRevision
      let isObserved = Set(own.map { $0.entry.author?.isObserved == true })
      return unselected[release, default: []].contains { write in
        guard let author = write.entry.author, author.isObserved || author.isEtcdClient else {
          return false
        }
        return span.contains(write.entry.record.modRevision)
          && isObserved.contains(!author.isObserved)
      }
    }
    return split.keys.map(\.name).sorted()
  }

  private func byRelease(_ writes: [AttributedWrite]) -> [HelmRelease: [AttributedWrite]] {
    writes.reduce(into: [:]) { groups, write in
      guard !write.isConsequence, write.isOfSelectedObject, !write.entry.isInferred,
        let release = HelmRelease(of: write.object.record)
      else { return }
      groups[release, default: []].append(write)
    }
  }

  /// - Parameter records: the selected writes to a release's records.
  private func beginsEarlier(_ records: [AttributedWrite]) -> Bool {
    let before = Dictionary(records.map { ($0.key, $0.old) }) { first, _ in first }.values
      .compactMap(\.self)
    // Without its status, only a creation or a deletion shows that a command has its beginning.
    if before.contains(where: \.isEncrypted) {
      return records.allSatisfy { $0.kind == .modification }
    }
    // A release that an interrupted command has left pending is rolled back with a new record.
    let creates = records.contains { $0.kind == .creation }
    return before.contains {
      HelmRelease.isUninstalling($0) || HelmRelease.isPending($0) && !creates
    }
  }
}
