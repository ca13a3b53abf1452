internal import Documents

/// A place inside an object that is being gone through, by numbers alone: what is there is called by its names only when
/// somebody wants to read them.
struct ValuePath: Sendable {
  /// A field or an element, by its place, or an entry of a map.
  struct Step: Sendable {
    fileprivate var number: Int32

    /// The field that is the member at a place, or the element of a list there.
    static func part(_ position: Int) -> Step { Step(number: Int32(truncatingIfNeeded: position)) }

    /// The entry of a map that is the member at a place.
    static func entry(_ position: Int) -> Step {
      Step(number: ~Int32(truncatingIfNeeded: position))
    }
  }

  /// Nothing that is read is deeper. Beyond: the names end early.
  private static let depthMax = 128

  private var steps = InlineArray<128, Int32>(repeating: 0)
  private var depth = 0

  @inline(__always)
  mutating func push(_ step: Step) {
    if depth < Self.depthMax { steps[depth] = step.number }
    depth += 1
  }

  @inline(__always)
  mutating func pop() { depth -= 1 }

  /// The field of the object itself that it is in.
  func field(of root: Value) -> String? {
    depth > 0 ? root.object?.members[Int(steps[0])].name : nil
  }

  /// The same with names.
  /// - Parameter root: the object.
  func named(in root: Value) -> FieldPath {
    var path = FieldPath()
    var value = root
    for index in 0..<min(depth, Self.depthMax) {
      let isEntry = steps[index] < 0
      let position = Int(isEntry ? ~steps[index] : steps[index])
      switch value {
      case .object(let object):
        let name = object.members[position].name
        path.push(isEntry ? .key(name) : .field(name))
        value = object.members[position].value
      case .array(let elements):
        path.push(.element(position))
        value = elements[position]
      default: return path
      }
    }
    return path
  }
}
