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
  @inlinable public mutating func keep(_ place: Int) { new?.append(old.members[place]) }

  /// Leaves the old member at a place out.
  public mutating func drop(_ place: Int) { begin(place) }

  /// Puts another member of the same name at the place of an old one.
  public mutating func replace(_ place: Int, with member: Value.Object.Member) {
    insert(member, at: place)
  }

  /// Adds a member in front of the old one at a place.
  public mutating func insert(_ member: Value.Object.Member, at place: Int) {
    begin(place)
    new?.append(member)
  }

  private mutating func begin(_ place: Int) {
    if new != nil { return }
    var members: [Value.Object.Member] = []
    members.reserveCapacity(old.count + room)
    members.append(contentsOf: old.members[..<place])
    new = consume members
  }

  /// The new object; nil if it is the old one. To be called once, at the end.
  @inlinable
  public mutating func take() -> Value.Object? { new.take().map { Value.Object(inOrder: $0) } }
}
