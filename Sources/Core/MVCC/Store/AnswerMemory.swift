internal import Primitives
internal import Synchronization

/// Memory for versions that were read from the engine, and that answers hold until their clients have taken them.
///
/// What the store has in memory anyway is shared by all answers. Of the rest each answer has a copy, so a few clients that
/// slowly list a store which is larger than memory could use up all of it.
final class AnswerMemory: Sendable {
  private let limit: Int
  private let taken = Atomic<Int>(0)

  /// - Parameter limit: bytes for all answers together.
  init(limit: Int) { self.limit = limit }

  /// Takes so many bytes more, or gives them back; false, and nothing is taken, if there are not so many.
  ///
  /// Twice the limit is there for an answer while no other one has any: or a client that needs it would ask in vain for ever.
  /// - Parameter own: what the same answer has taken.
  fileprivate func change(by count: Int, from own: Int) -> Bool {
    if count == 0 { return true }
    let present = taken.add(count, ordering: .relaxed).newValue
    let isAlone = present == own + count
    if count < 0 || (isAlone ? present / 2 : present) <= limit { return true }
    taken.subtract(count, ordering: .relaxed)
    return false
  }
}

/// What one answer takes of that memory. It is given back when nobody holds this any more.
///
/// Used by one thread at a time.
public final class MemoryShare: Sendable {
  /// Bytes that no answer has to ask for, so that long ones do not keep short ones from the disk.
  private static let freeBytes = 1_048_576

  private let memory: AnswerMemory
  private let count = Atomic<Int>(0)

  init(of memory: AnswerMemory) { self.memory = memory }

  deinit { _ = change(to: 0) }

  /// Bytes that the answer has read.
  var bytes: Int { count.load(ordering: .relaxed) }

  /// Takes more, before it is used.
  /// - Throws: `noMemory` if there is not so much, or if it is more than any answer may be long.
  func take(_ more: Int) throws(StoreError) {
    if bytes + more > ProtocolLimits.answerBytes || !change(to: bytes + more) { throw .noMemory }
  }

  /// Gives back what is beyond `most`, because it was let go of or is shared by now.
  func shrink(to most: Int) {
    if most < bytes { _ = change(to: max(0, most)) }
  }

  private func change(to new: Int) -> Bool {
    let own = max(0, bytes - Self.freeBytes)
    if !memory.change(by: max(0, new - Self.freeBytes) - own, from: own) { return false }
    count.store(new, ordering: .relaxed)
    return true
  }
}
