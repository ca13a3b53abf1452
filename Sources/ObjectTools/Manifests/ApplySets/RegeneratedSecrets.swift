internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonPrimitives
internal import KeelsonStoredObjects

/// Finds the values of Secrets that seem to be generated anew for each apply.
///
/// A chart that cannot look up its Secret generates a new password each time that it is rendered.
struct RegeneratedSecrets {
  private let set: OpenSet

  init(_ set: OpenSet) { self.set = set }

  /// - Parameter input: the manifests of the apply, by key.
  func warnings(about input: [Bytes: Value]) async -> [ManifestError] {
    let prefix = ResourceType.secrets.prefix()
    let previous = set.membership.previous
    var changed: [(key: Bytes, manifest: Value, names: Set<ByteString>)] = []
    for (key, manifest) in input where key.starts(with: prefix) {
      guard let last = previous[key], !ApplyRule.mayWithholdValues(of: manifest) else { continue }
      let names = Self.changedValues(from: last, to: manifest)
      if !names.isEmpty {
        changed.append((key, manifest, names))
      }
    }
    if changed.isEmpty { return [] }

    var earlier: [Bytes: Value] = [:]
    if let version = set.history.versions.dropLast().last {
      earlier = (try? await set.history.contents(of: version).manifests) ?? [:]
    }
    return changed.sorted { isOrdered($0.key, before: $1.key) }.compactMap { key, manifest, names in
      let secret = ObjectReference(member: manifest, at: key)
      // One forgotten flag already loses a chart's password, so there the first change counts.
      if Self.isFromChart(manifest) {
        return ManifestError(
          secret,
          "this apply changes the value of \(Self.text(names)); if the chart generates it, render "
            + "the chart with helm template --dry-run=server --take-ownership")
      }

      guard let before = earlier[key], let last = previous[key] else { return nil }
      let repeated = names.intersection(Self.changedValues(from: before, to: last))
      if repeated.isEmpty { return nil }
      return ManifestError(
        secret,
        "every apply changes the value of \(Self.text(repeated)); if it is generated, keep the "
          + "first value with the annotation \(ApplyRule.createOnce.annotation)")
    }
  }

  private static func text(_ names: Set<ByteString>) -> ByteString {
    names.sorted().joined(separator: ", ")
  }

  private static func changedValues(from old: Value, to new: Value) -> Set<ByteString> {
    var names: Set<ByteString> = []
    for field: ByteString in ["data", "stringData"] {
      for member in new[field]?.object?.members ?? [] {
        if let before = old[field]?[member.name], before != member.value {
          names.insert(member.name)
        }
      }
    }
    return names
  }

  private static func isFromChart(_ manifest: Value) -> Bool {
    let labels = manifest[path: "metadata", "labels"] ?? .emptyObject
    return labels["helm.sh/chart"] != nil || labels["app.kubernetes.io/managed-by"] == "Helm"
      || labels["heritage"] == "Helm"
  }
}
