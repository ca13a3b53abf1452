internal import APIMachinery
internal import Primitives

/// The order in which the fields of messages are written, from the last one to the first: `ProtobufLayout` as plain numbers.
struct MessageOrder: Sendable {
  struct Step: Sendable {
    let number: UInt32
    /// Whether the list in the field lies in a message of its own.
    let isWrapped: Bool
    let form: FlatFieldType
    /// The message that the field lies in: its place in `groups`.
    let group: Int
  }

  /// A message that JSON has no level for: its fields are some of the type's.
  struct Group: Sendable {
    let number: UInt32
    /// The message around it, and how many of them there are.
    let parent: Int
    let depth: Int
  }

  /// Those of Kubernetes' types, made when the first message is written. Cost: about 1 ms.
  static let kubernetes = MessageOrder()

  /// When each field is written, in the order of `FlatFieldTypes.all`; `none` for those that no message has.
  private(set) var ranks: [UInt8] = []
  /// By those ranks, where the fields of the type begin in `FlatFieldTypes.all`.
  private(set) var steps: [Step] = []
  /// The first one stands for the type's own message.
  private(set) var groups = [Group(number: 0, parent: 0, depth: 0)]

  static let none = UInt8.max
  /// Such messages inside one another.
  static let depthMax = 4

  private init() {
    let forms = FlatFieldTypes.kubernetes
    for (fieldIndex, type) in KubernetesSchema.shared.types.enumerated() {
      let start = Int(forms.starts[fieldIndex])
      let count = type.fields.count
      ranks += repeatElement(Self.none, count: count)
      let own = forms.all[start..<start + count].map {
        Step(number: 0, isWrapped: false, form: $0, group: 0)
      }
      steps += own
      var rank: UInt8 = 0
      add(ProtobufLayout.kubernetes[fieldIndex], of: type, start, in: 0, &rank)
      invariant(rank <= 64, "\(type.name) has \(rank) fields, more than bits")
    }
  }

  private mutating func add(
    _ layout: ProtobufLayout, of type: SchemaFields, _ start: Int, in group: Int,
    _ rank: inout UInt8
  ) {
    for entry in layout.entries.reversed() {
      switch entry.target {
      case .field(let fieldIndex):
        ranks[start + fieldIndex] = rank
        steps[start + Int(rank)] = Step(
          number: entry.number, isWrapped: type.isWrapped(fieldIndex),
          form: FlatFieldTypes.kubernetes.all[start + fieldIndex], group: group)
        rank += 1
      case .embedded(let inner):
        let depth = groups[group].depth + 1
        invariant(depth < Self.depthMax, "\(type.name) has \(depth) messages without a level")
        groups.append(Group(number: entry.number, parent: group, depth: depth))
        add(inner, of: type, start, in: groups.count - 1, &rank)
      }
    }
  }

  /// Whether a group is another one, or lies in it.
  func contains(_ group: Int, _ other: Int) -> Bool {
    var other = other
    while groups[other].depth > groups[group].depth { other = groups[other].parent }
    return other == group
  }
}
