import KeelsonEngine
import KeelsonEnvironment
import KeelsonPrimitives
import KeelsonReplicaCore
import KeelsonSimulation
import KeelsonStorage
import Testing

@Suite("A data directory that lacks a part")
struct MissingDataTests {
  /// A stopped follower whose engine is `engine.1`, from a snapshot at entry 50.
  private func follower(separateLog: String? = nil) throws -> Machine {
    let machine = Machine(separateLog: separateLog)
    try machine.open()
    machine.follow()
    try machine.take(machine.receive(LogIndex(50)))
    machine.end()
    try machine.open()
    machine.end()
    return machine
  }

  private func files(of machine: Machine, in path: String = "") throws -> [String: [UInt8]] {
    if let content = machine.disk.content(of: path) { return [path: content] }
    var found: [String: [UInt8]] = [path: []]
    for name in try machine.disk.list(path + "/") {
      found.merge(try files(of: machine, in: path + "/" + name)) { first, _ in first }
    }
    return found
  }

  private func expectRefusal(of machine: Machine, _ advice: String) throws {
    let before = try files(of: machine)
    let error = #expect(throws: StorageError.self) { try machine.open() }
    machine.end()
    #expect(String(describing: error).contains(advice), "\(String(describing: error))")
    #expect(try files(of: machine) == before)
  }

  private func expectData(of machine: Machine) throws {
    try machine.open()
    #expect(machine.replica?.commitIndex == LogIndex(50) && machine.notices.isEmpty)
  }

  @Test(
    "is repaired and keeps what is left, wherever it is killed, or is not changed if it is alone",
    arguments: ["engine.1", "engine.current", "log"])
  func repair(lost: String) throws {
    for number in 1... {
      let machine = try follower()
      let member = machine.directory.memberPath
      let engine = machine.disk.content(of: member + "/engine.1/engine-number")
      if lost == "engine.current" {
        try machine.disk.remove(member + "/" + lost)
      } else {
        try machine.disk.removeTree(member + "/" + lost)
      }
      machine.canRecoverFromPeers = false
      try expectRefusal(of: machine, "from a snapshot")

      machine.canRecoverFromPeers = true
      machine.disk.inject(.kill(beforeWriteOrSync: number))
      try? machine.open()
      let wasKilled = machine.disk.wasKilled
      machine.end()
      try machine.open()
      #expect(machine.replica?.isRecovering == true)
      let kept = try files(of: machine, in: member + "/damaged")
      #expect(kept.values.contains { $0 == engine } == (lost != "engine.1"), "write \(number)")
      #expect(kept.keys.contains { $0.hasSuffix(".wal") } == (lost != "log"), "write \(number)")
      if !wasKilled { break }
    }
  }

  @Test("starts again when the name of its engine is written into a damaged engine.current")
  func engineName() throws {
    let machine = try follower()
    let path = machine.directory.memberPath + "/engine.current"
    machine.canRecoverFromPeers = false
    machine.disk.setContent([0, 0, 0], of: path)
    try expectRefusal(of: machine, "write engine.1 into that file")
    machine.disk.setContent(Array("engine.1\n".utf8), of: path)
    try expectData(of: machine)
  }

  @Test(
    "is not repaired because of a wrong --wal-dir, even if a repair is due",
    arguments: [false, true])
  func wrongLogDirectory(isRepairDue: Bool) throws {
    let machine = try follower(separateLog: "/log")
    machine.disk.setContent([1], of: "/unrelated/notes.tmp")
    var wrong = [nil, "/missing", "/unrelated"]
    if isRepairDue {
      try machine.directory.noteReinitialization(Machine.cluster)
    } else {
      let other = Machine()
      try other.open()
      let segment = other.disk.content(of: other.directory.logPath + "/0000000000000001.wal")
      machine.disk.setContent(try #require(segment), of: "/foreign/0000000000000001.wal")
      wrong.append("/foreign")
    }
    for path in wrong {
      machine.setSeparateLog(path)
      try expectRefusal(of: machine, "--wal-dir")
    }
    machine.setSeparateLog("/log")
    try machine.open()
    #expect(machine.replica?.isRecovering == isRepairDue)
  }

  @Test("refuses a log that fits its engine, but has another label or none")
  func foreignLabel() throws {
    let machine = try follower(separateLog: "/log")
    let label = "/log/log-of-\(try machine.directory.instance())"
    try machine.disk.rename(label, to: "/log/log-of-1")
    try expectRefusal(of: machine, "was not written for")
    try machine.disk.remove("/log/log-of-1")
    try expectRefusal(of: machine, "was not written for")
    machine.disk.setContent([], of: label)
    try expectData(of: machine)
  }

  @Test("starts after a repair that has not labelled the new log, and leaves lost+found alone")
  func unlabelledRepair() throws {
    let machine = try follower(separateLog: "/log")
    machine.disk.setContent([1], of: "/log/lost+found/file")
    try machine.directory.noteReinitialization(Machine.cluster)
    _ = try StorageOpener(machine.directory, member: Machine.member).open()
    machine.end()
    try machine.open()
    #expect(machine.disk.content(of: "/log/lost+found/file") == [1])
  }

  @Test("starts with a log that was moved out of it, and back")
  func movedLog() throws {
    let machine = try follower()
    let member = machine.directory.memberPath
    try machine.disk.rename(member + "/log", to: "/log")
    machine.setSeparateLog("/log")
    try expectData(of: machine)
    machine.end()

    try machine.disk.rename("/log", to: member + "/log")
    machine.setSeparateLog(nil)
    try expectRefusal(of: machine, "remove \(member)/separate-log")
    try machine.disk.remove(member + "/separate-log")
    try expectData(of: machine)
  }
}
