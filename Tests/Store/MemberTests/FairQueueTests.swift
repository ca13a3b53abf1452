import KeelsonPrimitives
import Testing

@testable import KeelsonMember

@Suite("The fair queue") struct FairQueueTests {
  @Test("serves users in turn, however much each has queued")
  func turns() {
    func flows(_ users: String) -> [FairQueue.Flow] { users.map { .init(user: "\($0)") } }
    var queue = FairQueue()
    for flow in flows("aaaabcb") { _ = queue.append(.single, of: flow, countMax: .max) {} }
    var served: [FairQueue.Flow] = []
    while let turn = queue.nextTurn(where: { _ in true }) {
      served.append(queue.take(turn: turn).flow)
    }
    #expect(served == flows("abcabaa"))
  }

  @Test("keeps room for new users when busy ones have filled it")
  func bounds() {
    var queue = FairQueue()
    func accepted(_ step: FairQueue.Step = .single, of user: (Int) -> String) -> Int {
      (0..<500).count {
        queue.append(step, of: .init(user: ByteString(user($0))), countMax: 128) {}
      }
    }
    #expect(accepted(.first(waitingMax: 8, laterMax: 1)) { _ in "lister" } == 8)
    #expect(accepted { "busy\($0 % 3)" } == 120)
    #expect(accepted { "new\($0)" } == 128)
  }
}
