internal import KeelsonAPIMachinery
internal import KeelsonPrimitives

/// The fields of a protobuf message, ordered by number.
///
/// A struct that Go embeds is a nested message in protobuf, but JSON inlines its fields into the enclosing type.
struct ProtobufLayout: Sendable {
  enum Target: Sendable {
    /// The index of a field of the type.
    case field(Int)
    /// An embedded message, whose fields belong to the same type.
    case embedded(ProtobufLayout)
  }

  struct Entry: Sendable {
    var number: UInt32
    var target: Target
  }

  /// The entries, sorted by their unique field numbers.
  private(set) var entries: [Entry] = []

  init(_ fields: [SchemaField]) {
    self.init(
      fields.enumerated().compactMap { index, field in
        field.wire.map { (path: $0.path[...], index: index) }
      })
  }

  private init(_ fields: [(path: ArraySlice<UInt32>, index: Int)]) {
    let groups = Dictionary(grouping: fields) { $0.path.first ?? 0 }
    for (number, members) in groups {
      let target: Target =
        members.count == 1 && members[0].path.count == 1
        ? .field(members[0].index)
        : .embedded(ProtobufLayout(members.map { ($0.path.dropFirst(), $0.index) }))
      entries.append(Entry(number: number, target: target))
    }
    entries.sort { $0.number < $1.number }
  }

  /// Looks up a field number, and returns nil if it is unknown. Cost: O(log fields).
  func target(_ number: UInt64) -> Target? {
    let index = entries.indices.partitioningIndex { entries[$0].number >= number }
    return index < entries.count && entries[index].number == number ? entries[index].target : nil
  }

  /// The layouts of the built-in types, computed on first use. Cost: about 1 ms.
  static let kubernetes: [ProtobufLayout] = KubernetesSchema.shared.types.map {
    ProtobufLayout($0.fields)
  }
}
