internal import KeelsonEngine
internal import KeelsonEnvironment
internal import KeelsonLinuxEnvironment
internal import KeelsonMVCC
internal import KeelsonPrimitives
internal import KeelsonReplicaCore
internal import KeelsonStorage
internal import Synchronization

/// One defragmentation and its callers. As in etcd, it goes on if they leave.
///
/// The engine thread creates it, rewrites the engine's files once it `isReady`, and ends it.
final class Defragmentation: Sendable {
  typealias Completion = @Sendable (Result<Int64, ProposalError>) -> Void

  /// Below this free space, nothing is tried: the failed write would make RocksDB reject all others.
  private static let freeBytesMin: Int64 = 1_048_576
  /// How long to wait for an engine that rejects writes. RocksDB resumes within about five seconds of having space.
  private static let resumeTimeout = Duration.seconds(10)

  let begin: MonotonicTime
  /// Whether the disk is so full that the log's spare files are deleted.
  private let releasesSpareFiles: Bool
  /// The compaction whose space is to be freed.
  private let compactedRevision: Revision
  private let shared: SharedMemberState
  private let completions: [Completion]
  private let bytesBefore: Int64
  private let awaitsSpareFiles: Atomic<Bool>

  init(for completions: [Completion], of shared: SharedMemberState, at now: MonotonicTime) {
    self.completions = completions
    self.shared = shared
    begin = now
    compactedRevision = shared.store.compactedRevision

    // This is the free space below which the member reports the problem `disk_nearly_full`.
    let wantedBytes = shared.store.engine.sizeOnDisk + Int64(ReplicaLimits.logBytesForFollowers)
    releasesSpareFiles = LinuxFileSystem.freeBytes(at: shared.logPath) ?? .max < wantedBytes
    awaitsSpareFiles = Atomic(releasesSpareFiles)
    bytesBefore = shared.fileBytes(includingLog: releasesSpareFiles)

    guard releasesSpareFiles else { return }
    shared.releaseSpareLogFiles { [self] in
      awaitsSpareFiles.store(false, ordering: .releasing)
      shared.engineWork.noteCompaction()
    }
  }

  /// Whether the spare files are gone, and the compaction has finished. Both may have to wait for a slow log.
  var isReady: Bool {
    !awaitsSpareFiles.load(ordering: .acquiring)
      && shared.store.finishedCompactRevision >= compactedRevision
  }

  /// The error, if the disk is too full to start.
  var lackOfSpace: StoreError? {
    let directory = shared.configuration.dataDirectory
    guard let free = LinuxFileSystem.freeBytes(at: directory), free < Self.freeBytesMin else {
      return nil
    }
    return .engineFull(
      detail:
        "\(directory) has \(free) bytes of free space, too little to rewrite a file; enlarge the volume"
    )
  }

  func hasWaitedForEngine(at now: MonotonicTime) -> Bool { now - begin >= Self.resumeTimeout }

  /// Logs the outcome, which a caller that has timed out can find only there, and tells the callers.
  func end(_ error: ProposalError?) {
    if let error {
      shared.configuration.log(
        MemberNotice(
          .warning, "the defragmentation has failed", [.init("error", Self.reason(error))]))
      for completion in completions { completion(.failure(error)) }
      return
    }

    // The files grow if the engine has flushed more than it has dropped.
    let freedBytes = max(0, bytesBefore - shared.fileBytes(includingLog: releasesSpareFiles))
    shared.configuration.log(
      MemberNotice(
        .information, "the defragmentation has finished", [.init("freed-bytes", "\(freedBytes)")]))
    for completion in completions { completion(.success(freedBytes)) }
  }

  private static func reason(_ error: ProposalError) -> String {
    switch error {
    case .stopped: "the member stops"
    case .store(.engineFull(let detail)), .store(.engineFailed(let detail)): detail
    default: "\(error)"
    }
  }
}

extension SharedMemberState {
  fileprivate var logPath: String {
    DataDirectory(configuration.dataDirectory, separateLog: configuration.logDirectory).logPath
  }

  /// Returns the size of the engine's files, and optionally of the log's.
  fileprivate func fileBytes(includingLog: Bool) -> Int64 {
    var bytes = store.engine.sizeOnDisk
    guard includingLog else { return bytes }

    let files = LinuxFileSystem()
    let path = logPath
    for name in (try? files.list(path)) ?? [] {
      // The log may have deleted the file since the listing.
      bytes += (try? files.size(of: "\(path)/\(name)")) ?? 0
    }
    return bytes
  }
}
