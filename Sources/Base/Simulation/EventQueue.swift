internal import HeapModule
public import KeelsonEnvironment

/// A simulation's scheduled events in time order. Events with equal times keep their scheduling order.
///
/// Cost: O(log n) moves of three-word heap entries. Payloads are never moved.
public struct EventQueue<Payload> {
  private var heap = Heap<ScheduledEvent>()
  private var nextOrder: UInt64 = 0
  private var payloads: [Payload?] = []
  private var freeSlots: [Int32] = []

  public init() {}

  public var count: Int { heap.count }

  /// The time of the next event, or nil if the queue is empty.
  public var nextTime: MonotonicTime? { heap.min?.time }

  public mutating func plan(_ payload: Payload, at time: MonotonicTime) {
    let slot: Int32
    if let free = freeSlots.popLast() {
      slot = free
      payloads[Int(slot)] = payload
    } else {
      slot = Int32(payloads.count)
      payloads.append(payload)
    }
    heap.insert(ScheduledEvent(time: time, order: nextOrder, slot: slot))
    nextOrder += 1
  }

  /// Removes and returns the next event and its time, or nil if the queue is empty.
  public mutating func next() -> (time: MonotonicTime, payload: Payload)? {
    guard let first = heap.popMin() else { return nil }
    freeSlots.append(first.slot)
    guard let payload = payloads[Int(first.slot)].take() else { return nil }
    return (first.time, payload)
  }
}

private struct ScheduledEvent: Comparable {
  var time: MonotonicTime
  /// The insertion sequence number, which breaks ties.
  var order: UInt64
  var slot: Int32

  static func < (left: Self, right: Self) -> Bool {
    left.time != right.time ? left.time < right.time : left.order < right.order
  }
}
