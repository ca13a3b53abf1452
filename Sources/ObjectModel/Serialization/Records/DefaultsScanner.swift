package import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonKinds
package import KeelsonPrimitives

/// Recognizes a stored protobuf object that has all of its defaults, in one pass over its bytes.
///
/// It skips the fields below which no type has defaults, and decodes only the inputs of computed defaults.
package struct DefaultsScanner {
  /// The `DefaultRequirements` of a type, with a bit for each field.
  private struct Masks {
    var required: UInt64
    var requiredInPods: UInt64
    var nested: UInt64
    var keepsZero: UInt64
    var hasComputation: Bool
    /// If one of these fields is set, the whole message is the input of the computed defaults.
    var widensInputs: UInt64
  }

  /// The fields of one message that the scan has passed.
  private struct Seen {
    var present: UInt64 = 0
    /// Those that a default would not replace.
    var set: UInt64 = 0
  }

  private static let requirements = KubernetesSchema.shared.types.indices.map(
    DefaultRequirements.init)

  private static let masks = zip(KubernetesSchema.shared.types, requirements).map { type, needs in
    let widening = needs.computationInputs?.allIfSet ?? []
    return Masks(
      required: mask(needs.fields),
      requiredInPods: mask(needs.fields + needs.fieldsInPods),
      nested: mask(needs.nestedFields),
      keepsZero: mask(type.fields.indices.filter { type.fields[$0].keepsZero }),
      hasComputation: needs.computationInputs != nil,
      widensInputs: mask(type.fields.indices.filter { widening.contains(type.fields[$0].name) }))
  }

  /// The inputs of each type's computed defaults; nil for all fields.
  private static let inputs: [FieldSelection?] = requirements.enumerated().map { index, needs in
    guard let paths = needs.computationInputs?.paths else { return nil }
    return FieldSelection(
      paths.map { MessageLookup.numbers($0, in: SchemaType(kubernetes: index))[...] })
  }

  /// Most inputs recur in many objects, as the resources of containers do.
  private static let computed = ResultCache<Bool>(countMax: 12_288)

  private let bytes: Bytes
  private let root: DefaultingRoot
  private let masks = Self.masks
  private let forms = FlatFieldTypes.kubernetes
  private let numbers = MessageNumbers.kubernetes

  /// Returns true only if a stored value lacks no default. After false, only decoding it can tell.
  package static func isComplete(_ value: Bytes, _ type: ResourceType) -> Bool {
    guard !type.strategy.traits.defaultsWholeObjects, let form = StoredForm(type),
      let content = form.content(of: value.span)
    else { return false }

    let scanner = DefaultsScanner(bytes: value, root: ObjectDefaults.root(ofType: form.typeIndex))
    return (try? scanner.isComplete(form.typeIndex, in: content, depth: 0)) == true
  }

  private func isComplete(_ type: Int, in range: Range<Int>, depth: Int) throws(TranscodingError)
    -> Bool
  {
    var seen = Seen()
    guard depth < FastProtobufReader.depthMax,
      try scanFields(of: type, message: type, in: range, depth: depth, into: &seen)
    else { return false }

    let needs = masks[type]
    let required = root == .pod ? needs.requiredInPods : needs.required
    guard seen.set & required == required else { return false }
    guard needs.hasComputation else { return true }

    let selection = seen.set & needs.widensInputs == 0 ? Self.inputs[type] : nil
    let inputs = try selection?.message(in: range, of: bytes)
    return hasComputedDefaults(inputs ?? Bytes(bytes[range]), type)
  }

  /// Returns false if a nested message is incomplete, or if the encoding is unusual.
  /// - Parameter message: the index in `MessageNumbers` of the type, or of a message that it embeds.
  private func scanFields(
    of type: Int, message: Int, in range: Range<Int>, depth: Int, into seen: inout Seen
  ) throws(TranscodingError) -> Bool {
    let needs = masks[type]
    var position = range.lowerBound
    while position < range.upperBound {
      let (tag, content) = try bytes.span.field(&position, until: range.upperBound)
      switch numbers.target(tag >> 3, in: message) {
      case .none: return false

      case .message(let embedded):
        guard tag & 7 == 2,
          try scanFields(of: type, message: embedded, in: content, depth: depth, into: &seen)
        else { return false }

      case .field(let field):
        let bit: UInt64 = 1 << field
        let form = forms.all[Int(forms.starts[type]) + field]
        // Protobuf merges the occurrences of a single field, so they cannot be judged one by one.
        guard seen.present & bit == 0 || form.kind == .list || form.kind == .map else {
          return false
        }
        seen.present |= bit
        if needs.keepsZero & bit != 0 || isNonzero(form.kind, content) { seen.set |= bit }

        guard needs.nested & bit != 0 else { continue }
        let element = form.kind == .list ? forms.all[Int(form.inner)] : form
        guard tag & 7 == 2, element.kind == .structure,
          try isComplete(Int(element.inner), in: content, depth: depth + 1)
        else { return false }
      }
    }
    return true
  }

  /// Returns true only if a payload is certainly no zero value.
  private func isNonzero(_ kind: FlatFieldType.Kind, _ content: Range<Int>) -> Bool {
    switch kind {
    case .structure, .list, .map, .quantity: return true
    case .string, .bytes: return !content.isEmpty
    case .boolean, .int32, .int64:
      var position = content.lowerBound
      let number = (try? bytes.span.varint(&position, until: content.upperBound)) ?? 0
      return kind == .int32 ? Int32(truncatingIfNeeded: number) != 0 : number != 0
    case .double, .intOrString, .time, .microTime, .any, .either: return false
    }
  }

  private func hasComputedDefaults(_ inputs: Bytes, _ typeIndex: Int) -> Bool {
    var key = Hasher()
    key.combine(typeIndex)
    key.combine(root)
    unsafe inputs.withUnsafeBytes { unsafe key.combine(bytes: $0) }

    return Self.computed.result(for: key) {
      let type = SchemaType(kubernetes: typeIndex)
      guard let value = Value(message: inputs, in: inputs.indices, as: type) else { return false }
      return DefaultRequirements.hasComputedDefaults(value, type, in: root)
    }
  }

  /// A test checks that no type has more fields than a mask has bits.
  private static func mask(_ fields: [Int]) -> UInt64 {
    fields.reduce(0) { $0 | 1 << $1 }
  }
}
