public import Environment

/// A simulation's scheduled events in time order. Events with equal times keep their scheduling order.
///
/// Cost: O(log n) moves of three-word heap entries. Payloads are never moved.
public struct EventQueue<Payload> {
  private var heap = EventHeap()
  private var payloads: [Payload?] = []
  private var freeSlots: [Int32] = []

  public init() {}

  public var count: Int { heap.count }

  /// The time of the next event, or nil if the queue is empty.
  public var nextTime: MonotonicTime? { heap.first?.time }

  /// Schedules an event.
  public mutating func plan(_ payload: Payload, at time: MonotonicTime) {
    let slot: Int32
    if let free = freeSlots.popLast() {
      slot = free
      payloads[Int(slot)] = payload
    } else {
      slot = Int32(payloads.count)
      payloads.append(payload)
    }
    heap.insert(time, slot: slot)
  }

  /// Removes and returns the next event and its time, or nil if the queue is empty.
  public mutating func next() -> (time: MonotonicTime, payload: Payload)? {
    guard let first = heap.removeFirst() else { return nil }
    freeSlots.append(first.slot)
    guard let payload = payloads[Int(first.slot)].take() else { return nil }
    return (first.time, payload)
  }
}

/// A binary min-heap of event times and payload slots.
struct EventHeap {
  struct Entry {
    var time: MonotonicTime
    /// The insertion sequence number, which breaks ties.
    var order: UInt64
    var slot: Int32

    func isBefore(_ other: Entry) -> Bool {
      time != other.time ? time < other.time : order < other.order
    }
  }

  private var heap: [Entry] = []
  private var nextOrder: UInt64 = 0

  var count: Int { heap.count }
  var first: Entry? { heap.first }

  mutating func insert(_ time: MonotonicTime, slot: Int32) {
    let new = Entry(time: time, order: nextOrder, slot: slot)
    nextOrder += 1
    heap.append(new)
    var child = heap.count - 1
    while child > 0 {
      let parent = (child - 1) / 2
      guard new.isBefore(heap[parent]) else { break }
      heap[child] = heap[parent]
      child = parent
    }
    heap[child] = new
  }

  mutating func removeFirst() -> Entry? {
    guard let first = heap.first, let last = heap.popLast() else { return nil }
    if heap.isEmpty { return first }
    var parent = 0
    while true {
      var child = 2 * parent + 1
      if child >= heap.count { break }
      if child + 1 < heap.count, heap[child + 1].isBefore(heap[child]) { child += 1 }
      guard heap[child].isBefore(last) else { break }
      heap[parent] = heap[child]
      parent = child
    }
    heap[parent] = last
    return first
  }
}
