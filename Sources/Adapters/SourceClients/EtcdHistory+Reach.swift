internal import KeelsonAPIMachinery
internal import KeelsonClient
internal import KeelsonPrimitives
internal import KeelsonSerialization
package import KeelsonStoredObjects

extension EtcdHistory {
  package func reach() async throws -> HistoryReach {
    let reach: HistoryReach
    do throws(KeelsonError) {
      let start = try await store.client.historyStart()
      reach = HistoryReach(oldest: start.revision, seconds: start.seconds, causeName: start.cause)
    } catch {
      guard error.code == .unimplemented else { throw error }
      reach = HistoryReach(oldest: try await compactedRevision(), cause: .unknown)
    }
    // A user who may read only objects still learns the rest.
    let record = try? await store.client.get(HistoryReach.apiServerKey)
    return reach.attributed(byAPIServerKey: record.map { StoredRecord($0) })
  }

  /// Asks etcd or an earlier release, which name the compacted revision only when they cancel a watch.
  private func compactedRevision() async throws -> Revision {
    let key = store.stored(Bytes(ResourceType.root.utf8))
    let first = Revision(1)
    // Without a compaction, the watch would never end.
    do throws(KeelsonError) {
      _ = try await store.client.get(key, revision: first)
      return first
    } catch {
      guard error.code == .compacted else { throw error }
    }

    var responses = store.client.watch(.key(key), from: first).makeAsyncIterator()
    do throws(KeelsonError) {
      while try await responses.next() != nil {}
    } catch {
      guard error.code == .compacted else { throw error }
      return error.compactRevision
    }
    throw SourceFailure("the watch of the history has ended early")
  }
}
