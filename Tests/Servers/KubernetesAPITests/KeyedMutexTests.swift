import KeelsonMember
import KeelsonPrimitives
import Synchronization
import Testing

@testable import KeelsonKubernetesAPI
@testable import KeelsonKubernetesRuntime

@Suite("A keyed mutex")
struct KeyedMutexTests {
  private final class Log: Sendable {
    private let numbers = Mutex<[Int]>([])

    var all: [Int] { numbers.withLock { $0 } }

    func add(_ number: Int) { numbers.withLock { $0.append(number) } }
  }

  @Test("is granted to one waiter at a time, in order, and limits the number of waiters")
  func order() {
    let queue = KeyedMutex(waitingMax: 3)
    let log = Log()
    let taken = (0..<6).map { number in queue.lock { log.add(number) } }
    #expect(taken == [true, true, true, true, false, false])
    #expect(log.all == [0])
    for count in 2...4 {
      queue.unlock()
      #expect(log.all == Array(0..<count))
    }
    queue.unlock()
    let isTaken = queue.lock { log.add(9) }
    #expect(isTaken && log.all.last == 9)
  }

  @Test("is granted for one key regardless of the holder of another")
  func names() {
    let queue = KeyedMutex(waitingMax: 1)
    let log = Log()
    let taken = ["a", "b", "a", "a", "b"].enumerated().map { number, name in
      queue.lock(for: name) { log.add(number) }
    }
    #expect(taken == [true, true, true, false, true])
    #expect(log.all == [0, 1])
    queue.unlock(for: "b")
    #expect(log.all == [0, 1, 4])
    queue.unlock(for: "a")
    #expect(log.all == [0, 1, 4, 2])
  }

}
