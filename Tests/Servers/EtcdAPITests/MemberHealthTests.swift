import KeelsonMember
import KeelsonPrimitives
import Synchronization
import Testing

@testable import KeelsonEtcdAPI

@Suite("A member's problems")
struct MemberHealthTests {
  @Test("a learner is behind if it lacks what was committed a minute ago, and not if it trails")
  func learners() {
    let (trailing, stuck) = (MemberID(1), MemberID(2))
    var lag = LearnerLag()
    for sample in 1...2 * UInt64(LearnerLag.missedSamplesMax) {
      let progress = [trailing: LogIndex(100 * sample - 50), stuck: LogIndex(7)]
      let problem = lag.problem(with: progress, committed: LogIndex(100 * sample))
      #expect(problem?.details.first?.value == (sample > LearnerLag.missedSamplesMax ? "2" : nil))
    }
    #expect(lag.problem(with: [stuck: LogIndex(9_000)], committed: LogIndex(9_000)) == nil)
  }

  @Test("a problem is logged when it appears, changes and ends")
  func logging() {
    let lines = Mutex<[String]>([])
    let health = MemberHealth { notice in
      let words = [notice.message] + notice.details.map(\.value)
      lines.withLock { $0.append(words.joined(separator: " ")) }
    }
    for error in [nil, "refused", "refused", "timeout", nil, nil] {
      health.report([Problem(.kmsDown, "down", error: error)], from: .encryption)
      health.report([], from: .metrics)
      #expect(health.isReported(.kmsDown) == (error != nil))
    }
    let logged = lines.withLock { $0 }
    #expect(
      logged == ["down refused kms_down", "down timeout kms_down", "a problem has ended kms_down"])
  }

  @Test(
    "a metric is a problem above its bound",
    arguments: [
      ("keelson_quota_used_bytes", 80, .storeNearlyFull),
      ("etcd_server_leader_changes_seen_total", 5, .leaderUnstable),
      ("keelson_archive_restorable_age_seconds", 60, .archiveLags),
      ("keelson_archive_last_drill_failed", 0, .drillFailed),
      ("keelson_archive_backup_overdue_seconds", 3_600, .backupOverdue),
    ] as [(String, Double, Problem.Kind)])
  func bounds(metric: String, bound: Double, kind: Problem.Kind) {
    var thresholds = MetricThresholds()
    let found = [0, bound, bound + 1].map {
      thresholds.problems(in: [metric: $0, "etcd_server_quota_backend_bytes": 100]).map(
        \.kind)
    }
    #expect(found == [[], [], [kind]])
  }

  @Test("a failed upload is a problem at once only while nothing can be restored")
  func firstUpload() {
    var thresholds = MetricThresholds()
    var metrics = ["keelson_archive_active": 1.0, "keelson_archive_upload_failures_total": 1]
    #expect(thresholds.problems(in: metrics).map(\.kind) == [.archiveLags])

    metrics["keelson_archive_restorable_revision"] = 7
    #expect(thresholds.problems(in: metrics).isEmpty)
  }
}
