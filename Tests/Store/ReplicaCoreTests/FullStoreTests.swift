import KeelsonMVCC
import KeelsonPrimitives
import KeelsonReplicaCore
import Testing

@Suite("A store near its quota")
struct FullStoreTests {
  private let group: ReplicaGroup

  init() throws { group = try ReplicaGroup(1) }

  private func start(countsHistory: Bool) throws {
    group.configure = {
      $0.quotaBytes = 100_000
      $0.quotaCountsHistory = countsHistory
    }
    group.crash(group.machines[0])
    try group.start(group.machines[0])
  }

  private func put(_ key: UInt8, bytes: Int = 30_000) -> PutOperation {
    PutOperation(key: [key], value: Bytes(repeating: 0, count: bytes))
  }

  private func refusal(of command: Command) -> ProposalError? {
    let machine = group.machines[0]
    let id = group.propose(command, at: machine)
    switch machine.responses[id] {
    case .success: return nil
    case .failure(let error): return error
    case nil: return .timeout
    }
  }

  @Test("refuses updates of one key only if history counts", arguments: [true, false])
  func history(countsHistory: Bool) throws {
    try start(countsHistory: countsHistory)
    let refusals = (0..<10).compactMap { _ in refusal(of: .store(.put(put(1)))) }
    #expect(refusals == (countsHistory ? Array(repeating: .noSpace, count: 7) : []))
  }

  @Test("accepts cleanup transactions under the alarm, up to a bound")
  func cleanup() throws {
    try start(countsHistory: false)
    #expect((1...4).map { refusal(of: .store(.put(put($0)))) } == [nil, nil, nil, .noSpace])
    func transaction(_ key: UInt8) -> TransactionOperation {
      var transaction = TransactionOperation()
      transaction.success = [.put(put(key, bytes: 1 << 20))]
      return transaction
    }
    #expect(refusal(of: .store(.transaction(transaction(5)))) == .noSpace)
    // Updates of one key do not use up the reserve.
    #expect((0..<17).allSatisfy { _ in refusal(of: .cleanup(transaction(5))) == nil })
    let refusals = (6...21).map { refusal(of: .cleanup(transaction($0))) }
    #expect(refusals == Array(repeating: nil, count: 15) + [.noSpace])
    let deletion = DeleteRangeOperation(KeyRange([3], end: [0]))
    #expect(refusal(of: .store(.deleteRange(deletion))) == nil)
    #expect(refusal(of: .store(.put(put(4)))) == nil)
  }
}
