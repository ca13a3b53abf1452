/// The members of an object on their way into another one, one after the other. As long as they stay the same, nothing is copied.
public struct ChangedMembers {
  @usableFromInline let old: Value.Object
  private let room: Int
  /// The members so far; nil: they are the old ones.
  @usableFromInline var new: [Value.Object.Member]?

  /// - Parameter room: how many members may come in between.
  public init(of old: Value.Object, room: Int = 0) {
    self.old = old
    self.room = room
  }

  /// Keeps the old member at a place.
  @inlinable public mutating func keep(_ index: Int) { new?.append(old.members[index]) }

  /// Leaves the old member at a place out.
  public mutating func drop(_ index: Int) { begin(index) }

  /// Puts another member of the same name at the place of an old one.
  public mutating func replace(_ index: Int, with member: Value.Object.Member) {
    insert(member, at: index)
  }

  /// Adds a member in front of the old one at a place.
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

  /// The new object; nil if it is the old one. To be called once, at the end.
  @inlinable
  public mutating func take() -> Value.Object? { new.take().map { Value.Object(inOrder: $0) } }
}
