public import Primitives

/// Iterates over the union of two objects' member names in sorted order, with each object's value. Cost: O(n).
public struct MemberPairs: Sequence, IteratorProtocol {
  private var left: ArraySlice<Value.Object.Member>
  private var right: ArraySlice<Value.Object.Member>

  public init(_ left: Value.Object?, _ right: Value.Object?) {
    self.left = left?.members[...] ?? []
    self.right = right?.members[...] ?? []
  }

  public mutating func next() -> (name: ByteString, left: Value?, right: Value?)? {
    guard let first = left.first else {
      return right.popFirst().map { ($0.name, nil, $0.value) }
    }
    guard let second = right.first, !first.precedes(second) else {
      left.removeFirst()
      return (first.name, first.value, nil)
    }
    right.removeFirst()
    guard first.hasSameName(as: second) else { return (second.name, nil, second.value) }
    left.removeFirst()
    return (first.name, first.value, second.value)
  }
}

extension Value.Object {
  /// Creates an object from members with unique names, such as those from `MemberPairs`.
  public init(ordered members: [Member]) {
    guard let object = Value.Object(unordered: members) else {
      fatalError("an object has two members of one name")
    }
    self = object
  }
}
