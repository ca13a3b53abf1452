internal import KeelsonLinuxEnvironment
internal import KeelsonMember
internal import KeelsonReplicaCore
internal import Synchronization

/// Samples the metrics and makes a linearizable read every few seconds, and reports what they show.
final class HealthSampler: Sendable {
  private let member: Member
  private let health: MemberHealth
  private let recent: RecentMetrics
  private let samplesWithoutRead = Atomic<Int>(0)
  private let isReading = Atomic<Bool>(false)

  /// An election may fail one read, which is not a problem.
  private static let samplesWithoutReadMax = 2

  init(_ member: Member, _ health: MemberHealth, _ recent: RecentMetrics) {
    (self.member, self.health, self.recent) = (member, health, recent)
  }

  /// Samples until the member shuts down.
  func run() async throws {
    var (thresholds, learners) = (MetricThresholds(), LearnerLag())
    while !health.isReported(.shuttingDown) {
      health.report(thresholds.problems(in: recent.takeSample()), from: .metrics)
      let status = member.status
      let lag = learners.problem(with: member.learnerProgress, committed: status.commitIndex)
      let space = checkDisks(storeBytes: status.sizeOnDiskBytes)
      health.report([lag, checkSyncs(), space], from: .resources)
      try await Task.sleep(for: .seconds(EtcdLimits.recentSampleSeconds))
      health.report([checkReads()], from: .reads)
    }
  }

  private func checkSyncs() -> Problem? {
    let stalled = member.stalledStorage
    let logDirectory = stalled == .engine ? nil : member.configuration.logDirectory
    let directory = logDirectory ?? member.configuration.dataDirectory
    if stalled != nil {
      return Problem(
        .diskSlow, .error, "the disk has stopped completing writes",
        advice: "A quorum cannot rely on this member. Check its disk before you stop another one.",
        details: [.init("directory", directory)])
    }
    guard member.hasSlowDisk else { return nil }
    return Problem(
      .diskSlow, .warning, "the disk is slow or hangs",
      advice: "Writes wait only if a majority of the members has slow disks. Check this disk.",
      details: [.init("directory", directory)])
  }

  /// The log may grow by what is kept for followers, and a snapshot from the leader is a second copy of the store.
  private func checkDisks(storeBytes: Int64) -> Problem? {
    let (configuration, logBytes) = (
      member.configuration, Int64(ReplicaLimits.logBytesForFollowers)
    )
    let needs = [
      (configuration.dataDirectory, storeBytes + logBytes), (configuration.logDirectory, logBytes),
    ]
    for case (let path?, let bytes) in needs {
      guard let free = LinuxFileSystem.freeBytes(at: path), free < bytes else { continue }
      return Problem(
        .diskNearlyFull, .warning, "the disk has little free space",
        advice: "A member with a full disk cannot be repaired, and stops. Enlarge the volume.",
        details: [.init("directory", path)])
    }
    return nil
  }

  private func checkReads() -> Problem? {
    guard member.hasLeader || member.isHung, !member.isLearner, !member.isQuarantined else {
      samplesWithoutRead.store(0, ordering: .relaxed)
      return nil
    }
    let missed = samplesWithoutRead.add(1, ordering: .relaxed).oldValue
    if member.isReady, !isReading.exchange(true, ordering: .relaxed) {
      member.probeRead { [self] error in
        if error == nil { samplesWithoutRead.store(0, ordering: .relaxed) }
        isReading.store(false, ordering: .relaxed)
      }
    }
    if missed < Self.samplesWithoutReadMax { return nil }
    return Problem(
      .readsFail, .error, "linearizable reads fail",
      advice: "The member is catching up, a disk hangs, or no majority responds.")
  }
}
