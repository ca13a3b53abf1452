import Foundation
import Synchronization
import TestSupport
import Testing

@testable import KubernetesAPI

@Suite("Fair queuing")
struct FairQueueTests {
  /// A queue with one slot, whose work runs only when the test says so.
  private final class Stepper: Sendable {
    let done = Notices()
    let pending = Mutex<[FairQueue.Work]>([])
    let isOpen = Mutex(true)

    func makeQueue() -> FairQueue {
      FairQueue(slots: 1) { [self] work in
        guard isOpen.withLock({ $0 }) else { return false }
        pending.withLock { $0.append(work) }
        return true
      }
    }

    func drain() { while let work = pending.withLock({ $0.popLast() }) { work() } }
  }

  @Test("users take turns, however much each has queued", arguments: [true, false])
  func turns(staysOpen: Bool) {
    let stepper = Stepper()
    let queue = stepper.makeQueue()
    for user in "aaaaabcb".map(String.init) {
      #expect(queue.submit(.first, of: user) { stepper.done.append(user) })
    }
    // Work that was accepted also runs if the thread pool closes.
    stepper.isOpen.withLock { $0 = staysOpen }
    stepper.drain()
    #expect(stepper.done.all.joined() == "aabcabaa")
    #expect(queue.submit(.first, of: "a") {} == staysOpen)
  }

  @Test("busy users cannot fill the queue for a new one")
  func bounds() {
    let stepper = Stepper()
    let queue = stepper.makeQueue()
    func accepted(_ count: Int, of user: (Int) -> String) -> Int {
      (0..<count).count { queue.submit(.first, of: user($0)) {} }
    }
    let (perUser, total) = (
      KubernetesLimits.waitingListsOfOneUser, KubernetesLimits.waitingObjectReads
    )
    #expect(accepted(2 * perUser) { _ in "one" } == 1 + perUser)
    #expect(accepted(2 * total) { "busy\($0 % 100)" } == total - perUser)
    #expect(accepted(2 * total) { "new\($0)" } == total)
    stepper.drain()
    #expect(queue.submit(.first, of: "one") {})
  }

  @Test(
    "a user with many large lists gets 429, while that user's writes and other users' lists are served"
  )
  func flood() async throws {
    let server = try await TestServer()
    try await server.allowEverything(to: "User", "ann")
    let (queue, gate) = (server.api.context.lists, DispatchSemaphore(value: 0))
    // Two steps occupy the slots, and the others wait.
    let count = KubernetesLimits.largeListsOfOneUser + 2
    for _ in 0..<count { #expect(queue.submit(.later, of: "ann") { gate.wait() }) }
    for query in ["", "?watch=1"] {
      let rejected = try await server.sendRequest("GET", "/api/v1/pods" + query, as: "ann")
      #expect(
        rejected.status == 429 && rejected.head.lowercased().contains("retry-after: 1"),
        "\(rejected.head)")
    }
    let created = try await server.sendRequest(
      "POST", "/api/v1/namespaces", #"{"metadata":{"name":"shop"}}"#, as: "ann")
    #expect(created.status == 201)
    #expect(
      try await server.text(
        "GET", "/api/v1/namespaces?fieldSelector=metadata.name%3Dshop", as: "ann"
      ).contains("shop"))

    async let other = server.sendRequest("GET", "/api/v1/namespaces")
    try await waitUntil("the other user's list") { server.api.context.lists.waitingUsers == 2 }
    for _ in 0..<2 { gate.signal() }
    #expect(try await other.text.contains("shop"))
    for _ in 2..<count { gate.signal() }
    try await waitUntil("the end of the flood") {
      try await server.sendRequest("GET", "/api/v1/pods", as: "ann").status == 200
    }
    await server.stop()
  }
}
