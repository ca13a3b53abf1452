internal import KeelsonAPIMachinery
internal import KeelsonDependencies
package import KeelsonDocuments
internal import KeelsonManifests
internal import KeelsonPrimitives
internal import KeelsonSerialization
internal import KeelsonStoredObjects

extension ObjectSource {
  /// Adds the `user` who has caused each drift to the members in the status of an apply set.
  ///
  /// `managedFields` names only tools, and none for what was removed. So the users come from the
  /// history, as far as it reaches and the caller may read it.
  package func namingAuthors(in members: [Value]) async -> [Value] {
    guard members.contains(where: { $0["fields"] != nil }), let table = try? await kinds().table
    else { return members }

    var named: [Value] = []
    for member in members {
      guard let fields = member["fields"]?.elements,
        let type = table.type(named: member.string("resource"))
      else {
        named.append(member)
        continue
      }
      let object = ObjectReference(
        type, namespace: member["namespace"]?.string, name: member.string("name"))
      let traced = try? await tracing(fields, of: object, table)
      named.append(member.with("fields", .array(traced ?? fields)))
    }
    return named
  }

  /// Names the last write that has changed each field. An entry without `field` is the whole object.
  private func tracing(_ fields: [Value], of object: ObjectReference, _ table: ResourceTable)
    async throws -> [Value]
  {
    var traced = fields
    var before: Value?
    _ = try await versions(of: object, HistoryQuery()) { version in
      let after = version.object?.stored.object
      defer { before = after }
      // A creation or a deletion changes all fields.
      var paths: [ByteString] = version.change == .existing ? [] : [""]
      if let before, let after {
        paths = MemberDrift.paths(from: before, to: after, object.type, table)
      }

      for (index, field) in fields.enumerated()
      where paths.contains(where: { MemberDrift.overlap($0, field.string("field")) }) {
        traced[index] = field
        guard let author = version.author else { continue }
        let time = version.time.map { Value.string(Timestamp.text($0.components.seconds)) }
        traced[index] = field.with("user", .string(author.user))
          .with("manager", author.isObserved ? field["manager"] : author.value["manager"])
          .with("time", time ?? field["time"])
      }
    }
    return traced
  }
}
