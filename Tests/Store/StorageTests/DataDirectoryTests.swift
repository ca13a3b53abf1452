import KeelsonEngine
import KeelsonEnvironment
import KeelsonPrimitives
import KeelsonReplicaCore
import KeelsonSimulation
import KeelsonStorage
import Synchronization
import Testing

@Suite("A data directory")
struct DataDirectoryTests {
  @Test(
    "is created completely, or again, at whichever call the power fails",
    arguments: [nil, "/log"] as [String?], 1...4 as ClosedRange<UInt64>)
  func creation(separateLog: String?, seed: UInt64) throws {
    for call in 1... {
      let machine = Machine(seed: seed, separateLog: separateLog)
      machine.losePower(at: call)
      try? machine.open()
      let isOver = !machine.disk.hasLostPower
      machine.crash(seed: seed &* 1_000 + UInt64(call))
      try machine.open()
      #expect(machine.notices == [])
      #expect(machine.replica?.awaited == [MemberID(2), MemberID(3)])
      if isOver { break }
    }
  }

  @Test(
    "exists after a crash, whichever disk call failed once during its creation",
    arguments: [nil, "/log"] as [String?], 1...4 as ClosedRange<UInt64>)
  func refusals(separateLog: String?, seed: UInt64) throws {
    for call in 1...200 {
      let machine = Machine(seed: seed, separateLog: separateLog)
      machine.disk.inject(DiskFault(call: call, duration: .once, kind: .inputOutput))
      try? machine.open()
      machine.end()
      try machine.open()
      let instance = try machine.directory.instance()
      machine.crash(seed: seed &* 1_000 + UInt64(call))
      try machine.open()
      #expect(try machine.directory.instance() == instance)
    }
  }

  @Test("of a founder that others saw as new records that, whatever the engine lacks")
  func foundFounder() throws {
    let machine = Machine()
    for _ in 0..<2 {
      try machine.open()
      #expect(machine.replica?.isRecovering == true)
      machine.end()
    }
    try machine.open()
    machine.follow()
    machine.crash(seed: 1)
    try machine.open()
    #expect(machine.replica?.isRecovering == false)
  }

  @Test("does not adopt a foreign log, and is created once that is removed")
  func foreignLog() throws {
    let machine = Machine(separateLog: "/log")
    machine.disk.setContent([1], of: "/log/0000000000000001.wal")
    for _ in 0..<2 {
      #expect(throws: StorageError.notEmpty(directory: "/log")) { try machine.open() }
    }
    #expect(machine.disk.content(of: "/log/0000000000000001.wal") == [1])
    try machine.disk.removeTree("/log")
    try machine.open()
  }

  @Test(
    "starts over if its log is damaged, at any power loss, and keeps the old data until a snapshot arrives",
    arguments: [nil, "/log"] as [String?], 1...4 as ClosedRange<UInt64>)
  func beginningAnew(separateLog: String?, seed: UInt64) throws {
    for call in 1... {
      let machine = Machine(seed: seed, separateLog: separateLog)
      try machine.open()
      machine.follow()
      let instance = machine.replica?.configuration.instance
      machine.crash(seed: seed)
      let path = machine.directory.logPath + "/0000000000000001.wal"
      let engine = machine.disk.content(of: machine.directory.memberPath + "/engine/engine-number")
      machine.disk.setContent([UInt8](repeating: 7, count: 100), of: path)
      machine.disk.setContent([1], of: machine.directory.logPath + "/beside")

      machine.losePower(at: call)
      try? machine.open()
      let isOver = !machine.disk.hasLostPower
      machine.crash(seed: seed &* 1_000 + UInt64(call))
      try machine.open()
      #expect(machine.replica?.isRecovering == true)
      #expect(machine.replica?.configuration.instance != instance)
      #expect(machine.disk.content(of: machine.directory.logPath + "/beside") == nil)
      let damaged = machine.directory.memberPath + "/damaged"
      let log = separateLog.map { $0 + "/damaged" } ?? damaged + "/log"
      #expect(machine.disk.content(of: damaged + "/engine/engine-number") == engine)
      #expect(machine.disk.content(of: log + "/0000000000000001.wal")?.first == 7)
      if isOver { break }
    }
  }

  @Test(
    "starts over if the engine is unreadable, but not for a transient or different error",
    arguments: [
      ("While pread offset 0 len 9: /data/1.sst: Input/output error", 1, false),
      ("While pread offset 0 len 9: /data/1.sst: Input/output error", .max, true),
      ("While open a file for random read: /data/1.sst: Permission denied", .max, false),
      ("While fsync: /data/1.sst: Input/output error", .max, false),
    ])
  func unreadableEngine(_ message: String, _ count: Int, _ reinitializing: Bool) throws {
    let machine = Machine()
    try machine.open()
    machine.follow()
    machine.end()
    let engine = machine.directory.engines.path(try machine.directory.engines.currentName())
    let faults = Mutex(0)
    machine.engines.last(in: engine)?.setFault { _ in
      let number = faults.withLock { faults in
        faults += 1
        return faults
      }
      return number <= count ? .failed(detail: "/data: IO error: " + message) : nil
    }
    let isRefused = count == .max && !reinitializing
    if isRefused {
      #expect(throws: StorageError.self) { try machine.open() }
    } else {
      try machine.open()
    }
    #expect(faults.withLock { $0 } > 0)
    #expect(machine.notices.count == (reinitializing ? 1 : 0))
    #expect(try machine.disk.exists(machine.directory.memberPath + "/damaged") == reinitializing)
  }

  @Test(
    "keeps all newly damaged data if the power failed while older damaged data was being removed",
    arguments: [nil, "/log"] as [String?], 1...4 as ClosedRange<UInt64>)
  func removal(separateLog: String?, seed: UInt64) throws {
    for call in 1... {
      let machine = Machine(seed: seed, separateLog: separateLog)
      try machine.open()
      let path = machine.directory.logPath + "/0000000000000001.wal"
      machine.crash(seed: seed)
      machine.disk.setContent([UInt8](repeating: 7, count: 100), of: path)
      try machine.open()
      machine.losePower(at: call)
      machine.directory.removeDamaged()
      let isOver = !machine.disk.hasLostPower
      machine.crash(seed: seed &* 1_000 + UInt64(call))

      let damaged = machine.directory.memberPath + "/damaged"
      // Only a member that has installed a snapshot removes anything, so its data at that time is worth keeping.
      let isRemoved = try !machine.disk.exists(damaged)
      let engine = machine.directory.engines.path(try machine.directory.engines.currentName())
      let number = machine.disk.content(of: engine + "/engine-number")
      machine.engines.last(in: engine)?.setFault { _ in .corrupt(detail: "a block") }
      try machine.open()
      #expect(machine.notices.count == 2 && number != nil && number != [48])
      #expect(
        machine.disk.content(of: damaged + "/engine/engine-number") == (isRemoved ? number : [48]))
      let log = separateLog.map { $0 + "/damaged" } ?? damaged + "/log"
      let first = machine.disk.content(of: log + "/0000000000000001.wal")?.first
      #expect(isRemoved ? first != nil && first != 7 : first == 7)
      if isOver {
        #expect(isRemoved)
        break
      }
    }
  }
}
