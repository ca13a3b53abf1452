/// A FIFO queue of closures. A dequeued closure is released immediately.
package struct WaitingWork: Sendable {
  private var bodies: [(@Sendable () -> Void)?] = []
  private var first = 0

  package init() {}

  package var count: Int { bodies.count - first }

  package mutating func append(_ body: @escaping @Sendable () -> Void) { bodies.append(body) }

  package mutating func popFirst() -> (@Sendable () -> Void)? {
    guard count > 0 else { return nil }
    let body = bodies[first].take()
    first += 1
    // Compact once half of the array is consumed, which keeps the amortized cost constant.
    if 2 * first >= bodies.count {
      bodies.removeFirst(first)
      first = 0
    }
    return body
  }
}
