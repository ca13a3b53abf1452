internal import KeelsonAPIMachinery
internal import KeelsonPrimitives

/// `ProtobufLayout` flattened into tables for the encoder, which writes fields in descending order of their numbers.
struct MessageOrder: Sendable {
  struct Step: Sendable {
    let number: UInt32
    /// Whether the field's list is inside a wrapper message.
    let isWrapped: Bool
    let form: FlatFieldType
    /// The index in `groups` of the message that contains the field.
    let group: Int
  }

  /// An embedded message, whose fields JSON inlines into the enclosing type.
  struct Group: Sendable {
    let number: UInt32
    /// The index in `groups` of the enclosing message.
    let parent: Int
    let depth: Int
  }

  /// The write order of the built-in types, computed on first use. Cost: about 1 ms.
  static let kubernetes = MessageOrder()

  /// Each field's position in the write order, indexed like `FlatFieldTypes.all`; `none` if the field is not in the
  /// message.
  private(set) var ranks: [UInt8] = []
  /// The fields in write order. Each type's fields start at the same index as in `FlatFieldTypes.all`.
  private(set) var steps: [Step] = []
  /// The embedded messages. Index 0 stands for the type's own message.
  private(set) var groups = [Group(number: 0, parent: 0, depth: 0)]

  static let none = UInt8.max
  /// The limit on the nesting depth of embedded messages.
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

  /// Returns whether the embedded message at index `other` is the one at `group`, or is nested in it.
  func contains(_ group: Int, _ other: Int) -> Bool {
    var other = other
    while groups[other].depth > groups[group].depth { other = groups[other].parent }
    return other == group
  }
}
