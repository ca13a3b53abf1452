internal import KeelsonPrimitives
internal import KeelsonSerialization
internal import KeelsonStoredObjects

extension RecoveryPlan {
  /// Selects the apply sets whose versions follow their parents, and notes those that cannot.
  mutating func planVersions(
    _ search: RecoverySearch, in store: some WritableObjectStore, overwrites: Bool
  ) async {
    for (index, item) in items.enumerated() where item.isWritten || item.action == .unchanged {
      guard let versions = search.versions[item.past.record.key] else { continue }
      // Even if the store has them now, the leader may delete them before the parent is back.
      pendingVersions[index] = versions
      do throws(StoreFailure) {
        let missing = try await versions.missingRecords(in: store)
        if missing.isEmpty || item.isWritten { continue }
        // Versions are only written with their parent, whose write is authorized and audited.
        if overwrites {
          items[index].action = .overwrite
        } else {
          noteLostVersions(of: item, because: "its parent exists already")
        }
      } catch {
        if item.isWritten || overwrites { noteLostVersions(of: item, because: error.message) }
      }
    }
  }

  /// Writes the versions of the parents that have been written since the last call.
  mutating func recoverVersions(in store: some WritableObjectStore) async {
    for index in pendingVersions.keys.sorted() where items[index].isCommitted {
      let versions = pendingVersions.removeValue(forKey: index)
      do throws(StoreFailure) { try await versions?.recover(in: store) } catch {
        noteLostVersions(of: items[index], because: error.message)
      }
    }
  }

  private mutating func noteLostVersions(of item: Item, because reason: ByteString) {
    let note: ByteString = """
      the versions of the apply set \(item.title) in \(item.namespace ?? "") are not recovered: \
      \(reason). Without them it has no rollback, and --prune does not delete its present members. \
      To try again, recover \(item.title) with --overwrite before the next apply
      """
    if !notes.contains(note) { notes.append(note) }
  }
}
