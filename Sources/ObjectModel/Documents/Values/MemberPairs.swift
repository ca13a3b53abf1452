public import KeelsonPrimitives

/// Iterates over the union of two objects' member names in sorted order, with each object's value. Cost: O(n).
public struct MemberPairs: Sequence, IteratorProtocol {
  private let left: [Value.Object.Member]
  private let right: [Value.Object.Member]
  private var leftIndex = 0
  private var rightIndex = 0
  private var skipsEqual = false

  public init(_ left: Value.Object?, _ right: Value.Object?) {
    self.left = left?.members ?? []
    self.right = right?.members ?? []
  }

  /// Skips the members that are equal in both objects.
  package init(changedFrom left: Value.Object?, to right: Value.Object?) {
    self.init(left, right)
    skipsEqual = true
  }

  public mutating func next() -> (name: ByteString, left: Value?, right: Value?)? {
    while leftIndex < left.count, rightIndex < right.count,
      left[leftIndex].hasSameName(as: right[rightIndex])
    {
      defer { (leftIndex, rightIndex) = (leftIndex + 1, rightIndex + 1) }
      if skipsEqual, left[leftIndex].value == right[rightIndex].value { continue }
      return (left[leftIndex].name, left[leftIndex].value, right[rightIndex].value)
    }
    if leftIndex < left.count,
      rightIndex == right.count || left[leftIndex].precedes(right[rightIndex])
    {
      defer { leftIndex += 1 }
      return (left[leftIndex].name, left[leftIndex].value, nil)
    }
    if rightIndex == right.count { return nil }
    defer { rightIndex += 1 }
    return (right[rightIndex].name, nil, right[rightIndex].value)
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
