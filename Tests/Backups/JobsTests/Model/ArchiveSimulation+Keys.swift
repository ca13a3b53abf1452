import KeelsonArchive
import KeelsonPrimitives

@testable import KeelsonJobs

/// The faults of key files.
extension ArchiveSimulation {
  /// A key that the operator has not kept.
  private static let strayKey: UInt8 = 255

  /// Lets a member lead that has another key, or none.
  func leadWithoutKey(_ keys: [UInt8] = [strayKey]) throws {
    let odd = cluster.members[.random(in: 0...1, using: &random)]
    let other = cluster.members[1 - odd.number]
    try pass(minutes: 2, ticks: 2)
    settle()
    let before = dataObjects

    try odd.setKeys(keys)
    if odd === cluster.leader, keys.isEmpty { cluster.elect(odd.number) }
    settle()
    let isNoticed = odd.job?.keyProblem != nil
    let kept = odd === cluster.leader ? before : dataObjects
    if odd !== cluster.leader { cluster.elect(odd.number) }
    try pass(minutes: 3 * intervalMinutes, ticks: 3)

    try require(dataObjects == kept, "a leader without the key has changed the timeline")
    try require(isNoticed, "a wrong key raises no alert")
    try require(other.job?.keyProblem == nil, "the right key raises an alert")
    try require(odd.metric("restorable_age_seconds") > 60, "the stalled archive raises no alert")
    try require(odd.job?.hasTimelineKey(other.id) == true, "the leader finds no successor")
    try require(other.job?.hasTimelineKey(odd.id) == false, "a successor lacks the key")

    // Either the leader hands over, or its key file is corrected first.
    if draw() {
      cluster.elect(other.number)
      settle()
    }
    try odd.setKeys(cluster.keys)
    cluster.elect(cluster.leadership.member)
  }

  /// Restarts the leader with a wrong key while the target cannot tell it so.
  func spoolWithWrongKey() throws {
    target.isDown = true
    try cluster.leader.setKeys([Self.strayKey])
    try restart()
    try pass(minutes: 10, ticks: 5)
    try require(cluster.leader.metric("spool_bytes") > 0, "nothing is spooled")

    target.isDown = false
    if draw() { try pass(minutes: 2, ticks: 2) }
    try cluster.leader.setKeys(cluster.keys)
  }

  /// Gives the leader a new key, and the follower only much later.
  func rotateSlowly() throws {
    let follower = cluster.members[1 - cluster.leadership.member]
    let before = try catalog().backups
    cluster.keys.insert(UInt8(cluster.keys.count + 1), at: 0)
    try cluster.leader.setKeys(cluster.keys)
    try pass(minutes: 2 * intervalMinutes + 2, ticks: 3)
    try require(
      Set(catalog().backups).isSuperset(of: before),
      "old backups are pruned while one member has the new key")
    try require(follower.job?.keyProblem != nil, "a follower without the new key raises no alert")

    try follower.setKeys(cluster.keys)
    settle()
    try require(follower.job?.keyProblem == nil, "the alert outlasts the rotation")
  }

  /// Lets a leader upload changes with a new key, and fail before its full backup.
  func interruptRotation() throws {
    let (former, new) = (cluster.leader, UInt8(cluster.keys.count + 1))
    try former.setKeys([new] + cluster.keys)
    try cluster.write(&random)
    for _ in 0..<2 {
      time.milliseconds += 5_000
      former.transferChanges()
    }
    try former.restart()
    cluster.elect(1 - former.number)
    try expectAlert()
    try require(cluster.leader.metric("last_drill_failed") == 0, "a reported gap fails the drill")

    cluster.keys.append(new)
    for member in cluster.members { try member.setKeys(cluster.keys) }
  }

  /// The names of the full backups and segments.
  private var dataObjects: Set<String> {
    Set(
      ["full", "changes"].flatMap { target.objects["\(cluster.branch)/\($0)", default: [:]].keys })
  }
}
