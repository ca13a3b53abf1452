import KeelsonPrimitives
import Testing

@testable import keelson

@Suite("A leader that cannot run the controllers")
struct LeaderHandoverTests {
  /// Five members, of which none can run the controllers at first.
  private struct Cluster {
    static let ids = (1...5).map { MemberID(UInt64($0)) }

    var handovers = ids.map { LeaderHandover(member: $0) }
    var leader = ids[0]
    var able: MemberID?
    var registered: MemberID?
    var disconnected: MemberID?
    /// The TTL of the registrations that all members left behind when they were killed.
    var staleSeconds = 0

    /// Lets five minutes pass, and returns the number of transfers.
    @discardableResult
    mutating func run() -> Int {
      var transfers = 0
      for _ in 0..<300 {
        staleSeconds -= 1
        for (index, id) in Self.ids.enumerated() where id != able {
          let peers = Self.ids.filter { $0 != id && $0 != disconnected }.map {
            LeaderHandover.Peer(id: $0, isRegistered: $0 == registered || staleSeconds > 0)
          }
          guard let next = handovers[index].successor(leader: leader, peers: peers) else {
            continue
          }
          handovers[index].noteTransfer(to: next)
          leader = next
          transfers += 1
          if staleSeconds > 0 { staleSeconds = 15 }
        }
      }
      return transfers
    }
  }

  @Test("finds the only member that can, each time that it is elected", arguments: 1..<5)
  func search(able: Int) {
    var cluster = Cluster()
    cluster.able = Cluster.ids[able]
    for _ in 0..<6 {
      cluster.leader = Cluster.ids[0]
      cluster.run()
      #expect(cluster.leader == cluster.able)
    }
  }

  @Test("lets stale registrations expire, although each transfer extends their leases")
  func staleRegistrations() {
    var cluster = Cluster()
    cluster.staleSeconds = 15
    let (first, later) = (cluster.run(), cluster.run())
    #expect(first <= 5 * 4)
    #expect(later == 0)
  }

  @Test("stays if no member can, until one registers or restarts", arguments: [true, false])
  func settles(registers: Bool) {
    var cluster = Cluster()
    let (first, later) = (cluster.run(), cluster.run())
    #expect(first <= 5 * 4)
    #expect(later == 0)

    let repaired = Cluster.ids.first { $0 != cluster.leader }
    cluster.able = repaired
    if registers { cluster.registered = repaired } else { cluster.disconnected = repaired }
    cluster.run()
    cluster.disconnected = nil
    cluster.run()
    #expect(cluster.leader == repaired)
  }
}
