internal import Synchronization

/// A monotonic counter. An increment is one atomic addition.
public final class Counter: Sendable {
  private let count = Atomic<Int64>(0)

  public init() {}

  @inline(__always)
  public func add(_ amount: Int = 1) { count.wrappingAdd(Int64(amount), ordering: .relaxed) }

  public var value: Int64 { count.load(ordering: .relaxed) }
}
