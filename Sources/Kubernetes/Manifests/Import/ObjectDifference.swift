internal import APIMachinery
internal import Documents

/// Renders the changes of an apply as a unified diff of YAML.
enum ObjectDifference {
  /// Returns the diff of an applied manifest, or an empty string if nothing changes.
  static func text(_ manifest: Manifest, _ result: ImportResult) -> String {
    guard result.action != .unchanged, let after = result.after else { return "" }
    let path = [
      manifest.object["apiVersion"]?.string?.split(separator: "/").joined(separator: "."),
      manifest.type.kind, manifest.namespace, manifest.name,
    ].compactMap { $0 }.joined(separator: ".")
    return LineDiff.unified(
      result.before.map { shown($0).yaml } ?? "", shown(after).yaml,
      oldName: "LIVE/\(path)",
      newName: "MERGED/\(path)")
  }

  /// Removes the last-applied annotation, `managedFields` and `resourceVersion`, and masks Secret data.
  static func shown(_ object: Value) -> Value {
    guard case .object(var root) = object, case .object(var metadata)? = root["metadata"] else {
      return object
    }
    if case .object(var annotations)? = metadata["annotations"] {
      annotations[LastApplied.annotation] = nil
      metadata["annotations"] = annotations.isEmpty ? nil : .object(annotations)
    }
    for field in ["managedFields", "resourceVersion"] { metadata[field] = nil }
    root["metadata"] = .object(metadata)
    if root["kind"] == "Secret", let data = root["data"]?.object {
      root["data"] = masked(data)
    }
    return .object(root)
  }

  /// Replaces each value with a short digest, which shows a change without revealing the secret.
  private static func masked(_ data: Value.Object) -> Value {
    let members = data.members.map { member in
      Value.Object.Member(member.name, .string("*** (\(fingerprint(member.value.string ?? "")))"))
    }
    return Value.Object(unordered: members).map(Value.object) ?? .emptyObject
  }

  /// Returns a 16-bit hash with a per-process seed.
  private static func fingerprint(_ text: String) -> String {
    var hasher = Hasher()
    hasher.combine(text)
    return String(UInt16(truncatingIfNeeded: hasher.finalize()), radix: 16)
  }
}
