internal import KeelsonDocuments
internal import KeelsonPrimitives

/// A set of field paths, like `fieldpath.Set` in structured-merge-diff.
///
/// It is a trie of path elements. The membership of a field is independent of that of its children.
public struct FieldSet: Sendable {
  /// A field and its children.
  struct Branch: Sendable {
    var element: PathElement
    /// Whether the field itself is in the set.
    var isMember: Bool
    var inside = FieldSet()
  }

  /// The branches, sorted by path element. None is empty.
  private(set) var branches: [Branch] = []

  public init() {}

  /// Creates a set from branches in any order. Their path elements must be distinct.
  init(_ branches: consuming [Branch]) {
    branches.removeAll { !$0.isMember && $0.inside.isEmpty }
    self.branches = consume branches
    let indices = self.branches.indices.dropFirst()
    if indices.contains(where: { !(self.branches[$0 - 1].element < self.branches[$0].element) }) {
      self.branches.sort { $0.element < $1.element }
    }
  }

  /// Creates a set from branches that are sorted and not empty.
  init(inOrder branches: [Branch]) { self.branches = branches }

  /// Creates a set from paths of field names, such as `["metadata", "name"]`.
  init(paths: [[ByteString]]) {
    for path in paths {
      guard let last = path.last else { continue }
      let leaf = FieldSet([Branch(element: .field(last), isMember: true)])
      self = union(
        path.dropLast().reversed().reduce(leaf) {
          FieldSet([Branch(element: .field($1), isMember: false, inside: $0)])
        })
    }
  }

  var isEmpty: Bool { branches.isEmpty }

  /// Looks up a direct child of the set's root. Cost: O(log children).
  subscript(element: PathElement) -> Branch? {
    let (index, exists) = branches.indices.binarySearch { branches[$0].element.order(to: element) }
    return exists ? branches[index] : nil
  }

  /// Returns the fields in either set. Cost: O(fields of both sets).
  func union(_ other: FieldSet) -> FieldSet {
    if isEmpty { return other }
    if other.isEmpty { return self }
    var result = FieldSet()
    result.branches.reserveCapacity(max(branches.count, other.branches.count))
    var left = branches[...]
    var right = other.branches[...]
    while let first = left.first, let second = right.first {
      let order = first.element.order(to: second.element)
      if order <= 0 { left.removeFirst() }
      if order >= 0 { right.removeFirst() }
      result.branches.append(
        order < 0
          ? first
          : order > 0
            ? second
            : Branch(
              element: first.element, isMember: first.isMember || second.isMember,
              inside: first.inside.union(second.inside)))
    }
    result.branches += left
    result.branches += right
    return result
  }

  /// Returns the fields in any of the sets. Cost: O(n log sets) for n fields in total.
  static func union(of sets: some Collection<FieldSet>) -> FieldSet {
    guard let first = sets.first else { return FieldSet() }
    if sets.count == 1 { return first }
    let half = sets.count / 2
    return union(of: sets.prefix(half)).union(union(of: sets.dropFirst(half)))
  }

  /// Returns the fields in both sets. Cost: O(n log m) for n fields in this set and m in the other.
  func intersection(_ other: FieldSet) -> FieldSet {
    FieldSet(
      branches.compactMap { branch in
        guard let match = other[branch.element] else { return nil }
        return Branch(
          element: branch.element, isMember: branch.isMember && match.isMember,
          inside: branch.inside.intersection(match.inside))
      })
  }

  /// Whether both sets have a branch for the same direct child.
  private func overlaps(_ other: FieldSet) -> Bool {
    !other.isEmpty && branches.contains { other[$0.element] != nil }
  }

  /// Removes the other set's members, but not their children. Cost: O(n log m) for sets of n and m fields.
  func subtracting(_ other: FieldSet) -> FieldSet {
    if !overlaps(other) { return self }
    return FieldSet(
      branches.map { branch in
        guard let match = other[branch.element] else { return branch }
        return Branch(
          element: branch.element, isMember: branch.isMember && !match.isMember,
          inside: branch.inside.subtracting(match.inside))
      })
  }

  /// Removes the other set's members together with their children.
  func subtractingWhole(_ other: FieldSet) -> FieldSet {
    if !overlaps(other) { return self }
    return FieldSet(
      branches.compactMap { branch in
        guard let match = other[branch.element] else { return branch }
        if match.isMember { return nil }
        return Branch(
          element: branch.element, isMember: branch.isMember,
          inside: branch.inside.subtractingWhole(match.inside))
      })
  }

  /// The paths of all members as messages print them. The members of one level precede their children.
  var titles: [ByteString] {
    var titles: [ByteString] = []
    collect(into: &titles, prefix: "")
    return titles
  }

  private func collect(into titles: inout [ByteString], prefix path: ByteString) {
    guard WorkBudget.spend(bytes: branches.count * path.utf8.count) else { return }
    for branch in branches where branch.isMember { titles.append(path + branch.element.title) }
    for branch in branches where !branch.inside.isEmpty {
      branch.inside.collect(into: &titles, prefix: path + branch.element.title)
    }
  }
}

extension FieldSet {
  /// Parses `fieldsV1`. Path elements of unknown types are skipped.
  init(fieldsV1 object: Value.Object) {
    var seen: Set<PathElement> = []
    self.init(
      object.members.compactMap { member in
        guard let element = PathElement(member.name) else { return nil }
        // Only keys and values can have several spellings, so field names need no check for duplicates.
        if case .field = element {} else if !seen.insert(element).inserted { return nil }
        let inside = member.value.object ?? Value.Object()
        let fields = FieldSet(fieldsV1: inside)
        return Branch(
          element: element, isMember: inside["."] != nil || fields.isEmpty, inside: fields)
      })
  }

  /// The set as `fieldsV1`: nested maps, in which the key `.` marks a field with children as a member itself.
  var fieldsV1: Value { .object(members(hasDot: false)) }

  private func members(hasDot: Bool) -> Value.Object {
    if branches.isEmpty { return Value.Object() }
    var members: [Value.Object.Member] = []
    members.reserveCapacity(branches.count + (hasDot ? 1 : 0))
    if hasDot { members.append(.init(".", .emptyObject)) }
    for branch in branches {
      members.append(
        .init(branch.element.text, .object(branch.inside.members(hasDot: branch.isMember))))
    }
    return Value.Object(ordered: members)
  }
}
