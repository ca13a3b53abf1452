import Foundation
import KeelsonAPIMachinery
import KeelsonPrimitives
import Testing

@testable import KeelsonKubernetesAPI
@testable import KeelsonKubernetesRuntime

@Suite("The time of a request")
struct RequestStampTests {
  @Test("does not lag at the start of a second")
  func startOfSecond() {
    let next = Date.now.timeIntervalSince1970.rounded(.down) + 1
    // The margin exceeds the rounding error of a Date.
    Thread.sleep(until: Date(timeIntervalSince1970: next + 0.000_01))
    #expect(RequestStamp.currentSeconds >= Int64(next))
  }
}
