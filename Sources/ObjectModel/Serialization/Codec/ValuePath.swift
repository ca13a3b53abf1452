internal import KeelsonDocuments
internal import KeelsonPrimitives

/// The current position in an object, as member and element indices. Names are resolved only when an error needs them.
struct ValuePath: Sendable {
  struct Step: Sendable {
    fileprivate var number: Int32

    /// A field of a struct, or an element of a list.
    static func part(_ position: Int) -> Step { Step(number: Int32(truncatingIfNeeded: position)) }

    /// An entry of a map.
    static func entry(_ position: Int) -> Step {
      Step(number: ~Int32(truncatingIfNeeded: position))
    }
  }

  /// The maximum number of recorded steps. Deeper paths are truncated.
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

  /// Returns the name of the top-level field that the path is in.
  func field(of root: Value) -> ByteString? {
    depth > 0 ? root.object?.members[Int(steps[0])].name : nil
  }

  /// Resolves the indices to names in `root`.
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
