internal import KeelsonMember
package import KeelsonArchive
internal import KeelsonClient
internal import KeelsonEnvironment
internal import KeelsonLinuxEnvironment
package import KeelsonObjectSources
package import KeelsonPrimitives
internal import KeelsonSerialization
internal import KeelsonStoredObjects

extension KeelsonStore {
  /// Returns nil unless the store is a mirror's copy.
  package func mirrorState(at revision: Revision = .zero) async throws -> MirrorState? {
    do throws(KeelsonError) {
      let record = try await client.get(MirrorKeys.state, revision: revision)
      guard let record, record.createRevision == MirrorKeys.firstRevision else { return nil }
      return MirrorState(record.value) ?? MirrorState()
    } catch {
      guard error.code == .permissionDenied else { throw error }
    }

    // Only a copy refuses this call to a user who cannot read the state.
    do throws(KeelsonError) {
      _ = try await client.time(of: MirrorKeys.firstRevision)
    } catch {
      guard error.code == .unimplemented || error.code == .permissionDenied else { throw error }
    }
    return nil
  }

  fileprivate func unseenPeriods() async throws -> [UnseenPeriod] {
    guard let state = try await mirrorState() else { return [] }
    let ended = try await client.get(MirrorKeys.periods)?.value
    return state.periods(ended, at: LinuxClock().wallTime())
  }

  /// Throws if the store is a copy, and its mirror did not see a moment.
  func checkIsKnown(_ moment: PastMoment, at revision: Revision) async throws {
    var periods = try await unseenPeriods()
    if periods.isEmpty { return }
    var time: WallTime?
    if case .time(let requested, _) = moment {
      time = WallTime(nanoseconds: requested.saturatingNanoseconds)
    }

    // The list is bounded, but each revision has the state of its own time.
    if periods.count >= MirrorState.periodsMax, revision <= periods[0].start.revision {
      let state = try await mirrorState(at: revision) ?? MirrorState()
      periods = state.periods(nil, at: time ?? state.seen.time)
    }
    for period in periods where period.hides(revision) || time.map(period.hides) == true {
      throw SourceFailure(period.refusal)
    }
  }
}

extension StoreSource {
  /// Returns the periods that a mirror did not see. A copy has at least one, and other stores none.
  package func unseenPeriods() async throws -> [UnseenPeriod] {
    if let running = store as? KeelsonStore { return try await running.unseenPeriods() }
    guard let record = try await store.record(MirrorKeys.state, revision: .zero) else { return [] }
    let state = MirrorState(record.value) ?? MirrorState()
    let ended = try await store.record(MirrorKeys.periods, revision: .zero)?.value
    return state.periods(ended, at: state.seen.time)
  }
}
