import NIOCore
import NIOEmbedded
import Testing

@testable import KeelsonHTTPTransport

@Suite("Timers of connections")
struct ConnectionTimerTests {
  @Test("fire on time, near or far, and not if they were cancelled")
  func ends() {
    let loop = EmbeddedEventLoop()
    var time = NIODeadline.uptimeNanoseconds(0)
    let timers = ConnectionTimers(loop) { time }
    var ended: [String] = []
    func set(_ name: String, _ distance: TimeAmount) -> ConnectionTimers.Timer {
      timers.set(for: time + distance) { ended.append(name) }
    }
    func pass(_ distance: TimeAmount) {
      time = time + distance
      loop.advanceTime(by: distance)
    }
    _ = set("now", .zero)
    _ = set("soon", .milliseconds(1_500))
    _ = set("far", .hours(1))
    let cancelled = [set("near, cancelled", .milliseconds(500)), set("far, cancelled", .hours(1))]
    for timer in cancelled { timers.cancel(timer) }
    pass(.milliseconds(500))
    #expect(ended == ["now"])
    for _ in 0..<3 { pass(.milliseconds(500)) }
    #expect(ended == ["now", "soon"])
    pass(.hours(1))
    #expect(ended == ["now", "soon", "far"])
    timers.cancel(cancelled[0])
  }
}
