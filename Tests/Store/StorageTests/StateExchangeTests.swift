import KeelsonEnvironment
import KeelsonPrimitives
import KeelsonReplicaCore
import KeelsonSimulation
import KeelsonStorage
import Testing

@Suite("A snapshot that replaces a member's data")
struct StateExchangeTests {
  @Test(
    "is the one after which the log starts, whatever else has arrived",
    arguments: [(10, 20), (20, 10)] as [(UInt64, UInt64)], [false, true])
  func twoStates(indexes: (first: UInt64, second: UInt64), isOffered: Bool) throws {
    let machine = Machine()
    try machine.open()
    machine.follow()
    let taken = try machine.receive(LogIndex(indexes.first))
    let other = try machine.receive(LogIndex(indexes.second))
    #expect(try machine.offer(taken))
    if isOffered { #expect(try !machine.offer(other)) }
    machine.crash(seed: 1)
    try machine.open()
    #expect(machine.replica?.appliedIndex == LogIndex(indexes.first))
  }

  @Test(
    "is installed completely or not at all, at whichever call the power fails",
    arguments: 1...4 as ClosedRange<UInt64>)
  func powerLoss(seed: UInt64) throws {
    var outcomes: Set<LogIndex> = []
    for call in 1... {
      let machine = Machine(seed: seed)
      try machine.open()
      machine.follow()
      machine.losePower(at: call)
      if let incomingSnapshot = try? machine.receive(LogIndex(10)) {
        try? machine.take(incomingSnapshot)
      }
      let isOver = !machine.disk.hasLostPower
      machine.crash(seed: seed &* 1_000 + UInt64(call))
      try machine.open()
      outcomes.insert(machine.replica?.appliedIndex ?? .zero)
      if isOver { break }
    }
    #expect(outcomes == [LogIndex(1), LogIndex(10)])
  }

  @Test("leaves no reference behind if the replica does not need it")
  func refused() throws {
    let machine = Machine()
    try machine.open()
    machine.follow()
    try machine.take(machine.receive(LogIndex(10)))
    // The log has all of it by now.
    let late = try machine.receive(LogIndex(10))
    #expect(try !machine.offer(late))
    let path = machine.directory.memberPath
    let named = machine.disk.content(of: path + "/engine.arrived").map {
      String(decoding: $0, as: UTF8.self)
    }
    if let named { #expect(try machine.disk.exists(path + "/" + named)) }
    machine.crash(seed: 1)
    try machine.open()
    #expect(machine.replica?.appliedIndex == LogIndex(10))
  }
}
