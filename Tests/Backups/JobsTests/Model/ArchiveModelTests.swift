import KeelsonArchive
import KeelsonPrimitives
import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

@testable import KeelsonJobs

@Suite("The archive job on a simulated clock and target", .serialized)
struct ArchiveModelTests {
  private let random = SeededGenerator.fromEnvironment()

  @Test("reports only what restores, and raises an alert for every loss")
  func faults() {
    // A copied disk replays all writes of its store, so each month has a new store.
    let runs = TestSettings.size(1, long: 2 * TestSettings.scale)
    let days = Int64(TestSettings.size(3, long: 31))
    #expect(throws: Never.self, "\(random.replay("ArchiveModelTests/faults"))") {
      for run in 0..<runs {
        let simulation = try ArchiveSimulation(seed: random.seed &+ UInt64(run))
        let steps = try simulation.run(days: days)
        print("\(days) days with \(steps) faults and \(simulation.restoreCount) restores")
      }
    }
  }

  @Test(
    "is caught with a planted bug", .enabled(if: PlantedBug.isPossible),
    arguments: PlantedArchiveBug.allCases)
  func planted(bug: PlantedArchiveBug) throws {
    // Drawing only the fault that exposes the bug saves time.
    let (fault, message): (ArchiveSimulation.Fault, String) =
      switch bug {
      case .ignoredGap: (.lostSegment, "no alert")
      case .ignoredEmptyTarget: (.emptiedTarget, "no alert")
      case .unreadSegments: (.damagedSegment, "no alert")
      case .drillWithoutReplay: (.rottenBackup, "no alert")
      case .blockingManifest: (.unreadableManifest, "no alert")
      case .blockingSpoolFile: (.lostSpoolFile, "uploads have stopped")
      case .noSpoolBeforeListing: (.restartInOutage, "a gap is reported")
      case .ignoredCopy: (.copiedDisk, "share a timeline")
      case .skippedDrillPasses: (.fullDisk, "no alert")
      case .unwatchedDrill: (.fillingDisk, "no alert")
      case .uncheckedKey: (.wrongKey, "has changed the timeline")
      case .uncheckedSpoolKey: (.wrongKeyInOutage, "a gap is reported")
      case .ignoredSegmentKey: (.interruptedRotation, "no alert")
      case .hastyRotation: (.slowRotation, "old backups are pruned")
      case .forgottenAge: (.takeoverInOutage, "the age has fallen")
      case .timelineFallback: (.newTimeline, "not restored as it is listed")
      }
    let violation = try #require(throws: ArchiveSimulation.Violation.self) {
      try ArchiveSimulation(seed: 1, bug: bug).run(days: 5, faults: [fault])
    }
    #expect(violation.description.prefix { $0 != "\n" }.contains(message))
  }

  @Test("keeps few objects, and restores with few requests, at a change every second", .long)
  func costs() throws {
    var random = random
    let time = SimulatedTime()
    let target = SimulatedTarget(time)
    let cluster = try SimulatedCluster(members: 1, time, target, .init(minutes: 360, count: 28))
    var (objects, requests) = (0, 0)
    for second in 1...8 * 86_400 {
      time.milliseconds += 1_000
      try cluster.write(&random)
      cluster.runJobs()
      objects = max(objects, target.objectCount)
      guard second % 1_733 == 0,
        let range = try cluster.archive().catalog(of: cluster.branch).ranges.first
      else { continue }

      let (first, last) = (range.base.position.revision.rawValue, range.end.revision.rawValue)
      #expect(last > cluster.revision - 10)
      for revision in [last, .random(in: first...last, using: &random)] {
        let before = target.requestCount
        let found = try Contents(
          at: .revision(Revision(revision)), of: cluster.branch, in: cluster.archive())
        #expect(found == cluster.history[Int(revision)].contents)
        requests = max(requests, target.requestCount - before)
      }
      try cluster.compact()
    }
    print("at most \(objects) objects, and \(requests) requests for a restore")
    #expect(objects <= 400)
    #expect(requests <= 200)
  }
}
