internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonPrimitives

/// A merge patch that merges lists by the schema's patch strategies, and supports directives: members whose names start
/// with a dollar sign.
///
/// Source: `sig-api-machinery/strategic-merge-patch.md` in https://github.com/kubernetes/community.
enum StrategicMergePatch {
  /// The directive that replaces or deletes the map that contains it.
  static let directive = "$patch"
  /// The directive that lists the only members that a map keeps.
  private static let retainedNames = "$retainKeys"
  /// `$setElementOrder/NAME` gives the order of a list's elements.
  private static let order = "$setElementOrder/"
  /// `$deleteFromPrimitiveList/NAME` gives the values to remove from a list of scalars.
  private static let deletion = "$deleteFromPrimitiveList/"

  /// Applies the patch to an object. `type` is nil if the object has no schema.
  static func merged(
    _ patch: Value.Object, into object: Value.Object, _ type: FieldType?
  ) throws(APIError) -> Value.Object {
    if let directive = patch[directive] {
      return try replaced(by: patch, directive)
    }
    try WorkBudget.require(steps: 20 * (object.count + patch.count))
    let parts = try Parts(patch)
    var object = object
    if let names = parts.retainedNames {
      object = Value.Object(ordered: object.members.filter { names.contains($0.name) })
    }
    var members: [Value.Object.Member] = []
    members.reserveCapacity(object.count + parts.values.count)
    for (name, stored, own) in MemberPairs(object, Value.Object(inOrder: parts.values)) {
      if let stored, own == nil, parts.orders[name] == nil, parts.deletions[name] == nil {
        members.append(.init(name, stored))
        continue
      }
      let field = Field(name, of: type)
      if type == .any,
        stored?.object != nil && own?.object != nil
          || stored?.elements != nil && own?.elements != nil
      {
        throw .unknown(
          "unable to find api field in struct RawExtension for the json field \(GoText.quoted(name))"
        )
      }
      let value = try merged(own, into: stored, order: parts.orders[name], field)
      guard let value else { continue }
      if let deleted = parts.deletions[name], let elements = value.elements {
        try WorkBudget.require(steps: 10 * elements.count)
        let deleted = Set(deleted)
        members.append(.init(name, .array(elements.filter { !deleted.contains($0) })))
      } else {
        members.append(.init(name, value))
      }
    }
    return Value.Object(inOrder: members)
  }

  private static func replaced(
    by patch: Value.Object, _ directive: Value
  ) throws(APIError) -> Value.Object {
    switch directive {
    case "replace":
      return Value.Object(
        ordered: patch.members.filter { $0.name != Self.directive }.compactMap { member in
          withoutDirectives(member.value).map { .init(member.name, $0) }
        })
    case "delete": return Value.Object()
    default: throw unknown(directive, in: patch)
    }
  }

  /// Returns the error for an unsupported value of `$patch`.
  static func unknown(_ directive: Value, in patch: Value.Object) -> APIError {
    .unknown(
      "unknown patch type: \(GoText.text(directive)) in map: \(GoText.text(.object(patch)))")
  }

  /// Merges one member; nil if it is removed.
  private static func merged(
    _ own: Value?, into stored: Value?, order: Value?, _ field: Field
  ) throws(APIError) -> Value? {
    if let order {
      return .array(
        try field.list.merged(
          try listed(own) ?? [], into: try listed(stored) ?? [], order: try listed(order)))
    }
    guard let own else { return stored }
    switch (stored, own) {
    case (_, .null): return nil
    case (.object(let stored)?, .object(let own)):
      if field.strategy.map({ !$0.merges && !$0.retainsKeys }) == true { return .object(own) }
      return .object(try merged(own, into: stored, field.type))
    case (.array(let stored)?, .array(let elements)):
      guard field.strategy?.merges == true else { return own }
      return .array(try field.list.merged(elements, into: stored, order: nil))
    default: return withoutDirectives(own.withoutNullMembers)
    }
  }

  private static func listed(_ value: Value?) throws(APIError) -> [Value]? {
    guard let value else { return nil }
    guard let elements = value.elements else {
      throw .unknown("expected a []interface {}, but received a \(GoText.type(of: value))")
    }
    return elements
  }

  /// Strips the directives from a newly added value; nil if the value itself is a map with `$patch`.
  static func withoutDirectives(_ value: Value) -> Value? {
    switch value {
    case .array(let elements): return .array(elements.compactMap(withoutDirectives))
    case .object(let object):
      if object[directive] != nil { return nil }
      return .object(
        Value.Object(
          ordered: object.members.compactMap { member in
            isDirective(member.name)
              ? nil : withoutDirectives(member.value).map { .init(member.name, $0) }
          }))
    default: return value
    }
  }

  /// Whether a member of a patch is a directive that can affect its sibling of this name.
  static func isDirective(_ member: ByteString, for name: ByteString) -> Bool {
    member == directive
      || isDirective(member) && (member == retainedNames || member.hasSuffix(name))
  }

  private static func isDirective(_ name: ByteString) -> Bool {
    name.utf8.first == UInt8(ascii: "$")
      && (name == retainedNames || name.hasPrefix(order) || name.hasPrefix(deletion))
  }

  /// The members of a patch, split into values and directives.
  private struct Parts {
    var values: [Value.Object.Member] = []
    var orders: [ByteString: Value] = [:]
    var deletions: [ByteString: [Value]] = [:]
    var retainedNames: Set<ByteString>?

    init(_ patch: Value.Object) throws(APIError) {
      for member in patch.members {
        if !StrategicMergePatch.isDirective(member.name) {
          values.append(member)
        } else if member.name.hasPrefix(StrategicMergePatch.order) {
          orders[ByteString(member.name.dropFirst(StrategicMergePatch.order.count))] = member.value
        } else if member.name.hasPrefix(StrategicMergePatch.deletion) {
          deletions[ByteString(member.name.dropFirst(StrategicMergePatch.deletion.count))] =
            member.value.elements
        } else {
          guard let names = member.value.elements else { throw Self.badNames }
          retainedNames = Set(names.compactMap(\.string))
        }
      }
      if let retainedNames,
        values.contains(where: { $0.value != .null && !retainedNames.contains($0.name) })
      {
        throw Self.badNames
      }
    }

    private static let badNames = APIError.badRequest("invalid patch format of retainKeys")
  }

  private struct Field {
    var type: FieldType?
    var strategy: PatchStrategy?

    init(_ name: ByteString, of type: FieldType?) {
      self.type = type?.member(name)
      var container = type
      if case .either(let first, _)? = type { container = first }
      if case .structure(let type)? = container {
        strategy = type.field(named: name)?.patchStrategy
      }
    }

    var list: StrategicListMerge {
      StrategicListMerge(
        key: strategy?.mergeKey, merges: strategy?.merges == true, type: type ?? .list(.any))
    }
  }
}
