import NIOCore
import Testing

@testable import KeelsonHTTPServer
@testable import KeelsonHTTPTransport

@Suite("A client that waits for a long time")
struct ClientKeepaliveTests {
  /// Returns whether a server closes the connection within ten minutes in which it responds only to pings.
  /// - Parameter nextPing: returns the time of the client's next ping, given when it last heard from the server.
  private func isEnded(
    travelMilliseconds: Int64, _ nextPing: (inout ClientKeepalive, NIODeadline) -> NIODeadline
  ) -> Bool {
    let start = NIODeadline.uptimeNanoseconds(1_000_000_000_000)
    var configuration = ClientConfiguration()
    configuration.keepaliveIntervalSeconds = 2
    var client = ClientKeepalive(configuration, at: start)
    client.expect(at: start)
    var server = PingPolicy()
    var now = start
    var count: Int64 = 0
    while now < start + .minutes(10) {
      now = nextPing(&client, now)
      // Every second ping takes longer.
      count += 1
      let travel = TimeAmount.milliseconds(count % 2 * travelMilliseconds)
      if server.isExcessive(at: now + travel, isIdle: false, KeepalivePolicy()) { return true }
      now = now + travel
      client.heard(at: now)
    }
    return false
  }

  @Test("pings no sooner than servers allow", arguments: [0, 900] as [Int64])
  func connection(travelMilliseconds: Int64) {
    let isEnded = isEnded(travelMilliseconds: travelMilliseconds) { client, now in
      let due = client.nextWake(isWaiting: true)
      #expect(client.tick(at: due, isWaiting: true) == .ping)
      return due
    }
    #expect(!isEnded)
  }

  @Test("does so too for a call whose server is slow", arguments: [0, 900] as [Int64])
  func call(travelMilliseconds: Int64) {
    let isEnded = isEnded(travelMilliseconds: travelMilliseconds) { client, now in
      var due = now
      while case .wait(let until) = client.verdict(patience: .seconds(2), since: now, at: due) {
        due = until
      }
      return due
    }
    #expect(!isEnded)
  }
}
