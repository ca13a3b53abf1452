import KeelsonAPIMachinery
import KeelsonDocuments
import KeelsonPrimitives
import KeelsonStoredObjects
import Testing

@testable import KeelsonManifests

@Suite("A rollback with hooks")
struct HookRollbackTests {
  private let target = Target()
  private let rollback: ByteString = "applySet=shop&rollbackTo=1"

  private func apply(versions: Int, with hooks: ByteString) async throws {
    for number in 1...versions {
      let input = hooks + manifest("ConfigMap", "settings", "data: {k: '\(number)'}")
      try await target.run(input, "applySet=shop&prune=true")
    }
  }

  private func progress() async throws -> HookProgress? {
    try await target.report("applySet=shop")["hooks"].map(HookProgress.init)
  }

  @Test(
    "keeps its target until it has succeeded",
    arguments: ["pre-rollback", "post-rollback"] as [ByteString])
  func repetition(event: ByteString) async throws {
    try await apply(versions: 3, with: hookJob("undo", event))
    try await target.apply("", rollback + "&hooks=run")
    #expect(try await progress()?.rollbackTarget(at: 3) == 1)

    try await target.run("", rollback, failing: "undo")
    #expect(try await progress()?.state == .failed)
    #expect(try await progress()?.rollbackTarget(at: 3) == 1)

    try await target.run("", rollback)
    #expect(try await progress() == nil)
  }

  @Test("keeps its target if its wait has failed, also without hooks", arguments: [false, true])
  func failedWait(hasFailed: Bool) async throws {
    try await apply(versions: 2, with: "")
    try await target.run("", rollback)
    try await target.apply(
      "", "applySet=shop&version=3&outcome=" + (hasFailed ? "failed" : "ready"))

    let last = try await target.report("applySet=shop").list("versions").last
    #expect(last.map(ApplySetVersion.init)?.rollbackTarget == (hasFailed ? 1 : 2))
  }

  @Test("can be previewed when it is interrupted, also after its Job has failed")
  func preview() async throws {
    let policy: ByteString = "helm.sh/hook-delete-policy: hook-succeeded"
    try await apply(versions: 2, with: hookJob("undo", "pre-rollback", policy))
    try await target.apply("", rollback + "&hooks=run")
    #expect(target.runningJobs == ["undo"])
    #expect(try await target.apply("", rollback + "&dryRun=All").errors == [])

    target.end(job: "undo", succeeds: false)
    #expect(try await target.apply("", rollback + "&dryRun=All").errors == [])
  }

  @Test("to the oldest version runs that version's post hooks")
  func oldest() async throws {
    try await apply(versions: ApplyLimits.applySetVersions, with: hookJob("undo", "post-rollback"))
    #expect(
      try await target.run("", rollback) == [
        "configmap/settings configured", "job.batch/undo created",
      ])
    #expect(try await target.versions().count == ApplyLimits.applySetVersions)
  }
}
