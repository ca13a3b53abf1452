internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonKinds
internal import KeelsonPrimitives

/// Renews the defaults that the server has derived from other fields of an earlier manifest.
///
/// A merge takes them for another writer's values. But a pod's deprecated `serviceAccount` would
/// then bring back a `serviceAccountName` that has left the manifest.
struct DerivedDefaults {
  /// Whether further defaults are renewed, such as the pull policy that follows an image's tag.
  let renewsAll: Bool

  private static let copies: [ByteString] = ["serviceAccount", "serviceAccountName"]

  /// - Parameter original: the last applied manifest, and `modified` the new one.
  func renewed(in merged: Value, original: Value, modified: Value, _ schema: SchemaType) -> Value {
    if schema.isCustom || original.with("metadata", nil) == modified.with("metadata", nil) {
      return merged
    }
    return renewed(
      merged, modified, before: ObjectDefaults.defaulted(original, schema, isCharged: true),
      after: ObjectDefaults.defaulted(modified, schema, isCharged: true))
  }

  /// `before` and `after` are the two manifests with their defaults.
  private func renewed(_ merged: Value, _ modified: Value, before: Value, after: Value) -> Value {
    if before == after { return merged }
    if let elements = merged.elements {
      let lists = [modified, before, after].map { list in
        Dictionary((list.elements ?? []).map { ($0["name"], $0) }) { first, _ in first }
      }
      return .array(
        elements.map { element in
          let versions = lists.compactMap { $0[element["name"]] }
          guard element["name"] != nil, versions.count == lists.count else { return element }
          return renewed(element, versions[0], before: versions[1], after: versions[2])
        })
    }

    guard var result = merged.object else { return merged }
    for member in before.object?.members ?? [] {
      let name = member.name
      guard let value = result[name] else { continue }
      if let own = modified[name], own != .null {
        result[name] = renewed(value, own, before: member.value, after: after[name] ?? own)
      } else if value == member.value, renewsAll || Self.copies.contains(name) {
        result[name] = after[name]
      }
    }
    return .object(result)
  }
}
