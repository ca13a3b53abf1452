/// Builds a modified copy of an object, member by member in order. Nothing is copied until the first change.
public struct ChangedMembers {
  @usableFromInline let old: Value.Object
  private let room: Int
  /// The members so far; nil while nothing has changed.
  @usableFromInline var new: [Value.Object.Member]?

  /// Starts a copy of `old`. `room` is the number of insertions to reserve capacity for.
  public init(of old: Value.Object, room: Int = 0) {
    self.old = old
    self.room = room
  }

  @inlinable public mutating func keep(_ index: Int) { new?.append(old.members[index]) }

  public mutating func drop(_ index: Int) { begin(index) }

  /// Replaces the old member at an index. The new member must have the same name.
  public mutating func replace(_ index: Int, with member: Value.Object.Member) {
    insert(member, at: index)
  }

  /// Inserts a member before the old member at an index.
  public mutating func insert(_ member: Value.Object.Member, at index: Int) {
    begin(index)
    new?.append(member)
  }

  private mutating func begin(_ index: Int) {
    if new != nil { return }
    var members: [Value.Object.Member] = []
    members.reserveCapacity(old.count + room)
    members.append(contentsOf: old.members[..<index])
    new = consume members
  }

  /// Returns the new object, or nil if nothing changed. Call it once, at the end.
  @inlinable
  public mutating func take() -> Value.Object? { new.take().map { Value.Object(inOrder: $0) } }
}
