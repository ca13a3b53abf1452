package import KeelsonDocuments

/// A JSON Merge Patch (RFC 7386).
package enum MergePatch {
  /// Applies the patch, in which null removes a member. Cost: O(members).
  package static func merged(_ patch: Value.Object, into object: Value.Object) -> Value.Object {
    if patch.count <= fewMembers { return changed(object, by: patch) }
    var members: [Value.Object.Member] = []
    members.reserveCapacity(object.count + patch.count)
    for (name, stored, own) in MemberPairs(object, patch) {
      switch (stored, own) {
      case (let stored?, nil): members.append(.init(name, stored))
      case (_, .null?), (nil, nil): break
      case (.object(let stored)?, .object(let own)?):
        members.append(.init(name, .object(merged(own, into: stored))))
      case (_, let own?): members.append(.init(name, own.withoutNullMembers))
      }
    }
    return Value.Object(ordered: members)
  }

  private static let fewMembers = 4

  /// Applies a small patch without visiting the object's other members.
  private static func changed(_ object: Value.Object, by patch: Value.Object) -> Value.Object {
    var changed = object
    for member in patch.members {
      switch (object[member.name], member.value) {
      case (_, .null): changed[member.name] = nil
      case (.object(let stored)?, .object(let own)):
        changed[member.name] = .object(merged(own, into: stored))
      case (_, let own): changed[member.name] = own.withoutNullMembers
      }
    }
    return changed
  }
}

extension Value {
  /// The value without null members at any depth. Unlike the RFC, Kubernetes also removes them inside lists.
  var withoutNullMembers: Value {
    switch self {
    case .array(let elements): return .array(elements.map(\.withoutNullMembers))
    case .object(let object):
      let members = object.members.filter { $0.value != .null }
        .map { Value.Object.Member($0.name, $0.value.withoutNullMembers) }
      return .object(Value.Object(ordered: members))
    default: return self
    }
  }
}
