import Environment
import Primitives
import Raft
import Testing

@testable import ReplicaCore

@Suite("the gate for the bootstrap messages of initial members")
struct BootstrapGateTests {
  private let second = MemberID(2)
  private let third = MemberID(3)
  private let start = MonotonicTime(nanoseconds: 1_000_000_000)

  private func word(_ member: MemberID, _ content: Message.Content? = nil) -> Message {
    Message(
      from: member, to: MemberID(1), term: Term(1), content: content ?? .bootstrap(isNormal: false))
  }

  @Test("opens at once when all have sent one, or when some have not for a while")
  func waits() {
    var gate = BootstrapGate(awaiting: [second, third], delay: .zero)
    #expect(gate.pass([word(second)], at: start).isEmpty)
    #expect(Set(gate.pass([word(third)], at: start)) == [word(second), word(third)])
    #expect(gate.pass([word(second)], at: start) == [word(second)])

    gate = BootstrapGate(awaiting: [second, third], delay: .zero)
    // The delay counts from the first message, whenever this member started.
    #expect(gate.pass([word(second)], at: start).isEmpty)
    #expect(gate.pass([word(second)], at: start + .seconds(4)).isEmpty)
    #expect(gate.pass([word(second)], at: start + .seconds(5)) == [word(second)])
    #expect(!gate.noteClusterMismatch(of: third))
  }

  @Test("waits for members with data even if all initial members are present")
  func delay() {
    let gate = BootstrapGate(awaiting: [second, third], delay: .seconds(2))
    #expect(gate.pass([word(second), word(third)], at: start).isEmpty)
    #expect(gate.pass([word(second)], at: start + .seconds(1)).isEmpty)
    #expect(gate.pass([word(third)], at: start + .seconds(2)) == [word(second), word(third)])
  }

  @Test("waits for the rest from the moment at which there are enough to bootstrap")
  func majority() {
    let gate = BootstrapGate(awaiting: (2...5).map { MemberID($0) }, delay: .zero)
    #expect(gate.pass([word(second)], at: start) == [word(second)])
    #expect(gate.pass([word(third)], at: start + .seconds(60)).isEmpty)
    #expect(gate.pass([word(third)], at: start + .seconds(64)).isEmpty)
    #expect(gate.pass([word(third)], at: start + .seconds(65)).count == 2)
  }

  @Test("waits for a member of another cluster until that belongs to this one")
  func strangers() {
    let gate = BootstrapGate(awaiting: [second, third], delay: .zero)
    #expect(gate.noteClusterMismatch(of: third))
    #expect(!gate.noteClusterMismatch(of: third) && !gate.noteClusterMismatch(of: MemberID(4)))
    for time in 0..<100 as Range<Int64> {
      #expect(gate.pass([word(second)], at: start + .seconds(time)).isEmpty)
    }
    #expect(gate.pass([word(third)], at: start + .seconds(100)).count == 2)
  }

  @Test("has no effect if the cluster already exists, or no member is awaited")
  func begun() {
    var gate = BootstrapGate(awaiting: [second, third], delay: .zero)
    let vote = word(second, .voteRequest(VoteRequest(last: .zero)))
    #expect(gate.pass([vote, word(second)], at: start) == [vote])
    #expect(gate.pass([word(third, .hasBegun)], at: start) == [word(third, .hasBegun)])
    #expect(gate.pass([word(second)], at: start) == [word(second)])
    gate = BootstrapGate(awaiting: [], delay: .zero)
    #expect(gate.pass([word(second)], at: start) == [word(second)])
  }
}
