internal import KeelsonAPIMachinery
package import KeelsonDocuments
package import KeelsonPrimitives
package import KeelsonStoredObjects

/// Renders the changes of an apply as a unified diff of YAML.
package enum ObjectDifference {
  /// Returns the diff between two states of an object, where nil means that it does not exist.
  package static func text(_ object: ObjectReference, _ before: Value?, _ after: Value?)
    -> ByteString
  {
    // Adding the last-applied annotation, which is not shown, raises a Deployment's generation.
    let states = [before, after].map {
      $0.map { content(of: $0).with(path: ["metadata", "generation"], nil) }
    }
    if states[0] == states[1] { return "" }

    let type = object.type
    let path = [type.group, object.version, type.kind, object.namespace ?? "", object.name]
      .filter { !$0.isEmpty }.joined(separator: ".")
    return LineDiff.unified(
      before.map { shown($0).yaml } ?? "", after.map { shown($0).yaml } ?? "",
      oldName: "LIVE/\(path)", newName: "MERGED/\(path)")
  }

  /// Returns the object's content, with the data of a Secret masked.
  package static func shown(_ object: Value) -> Value {
    guard object["kind"] == "Secret", let data = object["data"]?.object else {
      return content(of: object)
    }
    return content(of: object).with("data", masked(data, of: object))
  }

  /// Removes the last-applied annotation, `managedFields` and `resourceVersion`.
  package static func content(of object: Value) -> Value {
    guard object["metadata"]?.object != nil else { return object }
    return object.withMetadata { metadata in
      let annotations = metadata["annotations"]?.with(LastApplied.annotation, nil)
      metadata["annotations"] = annotations == .emptyObject ? nil : annotations
      for field in ["managedFields", "resourceVersion"] { metadata[field] = nil }
    }
  }

  /// Replaces each value with a short digest, which shows a change without revealing the secret.
  ///
  /// The digest depends on the value's place, so that nobody can test guesses in a Secret of their own.
  static func masked(_ data: Value.Object, of secret: Value) -> Value {
    let place = [secret.string("metadata", "namespace"), secret.string("metadata", "name")]
    let members = data.members.map { member in
      let digest = fingerprint(place + [member.name, member.value.string ?? ""])
      return Value.Object.Member(member.name, .string("*** (\(digest))"))
    }
    return Value.Object(unordered: members).map(Value.object) ?? .emptyObject
  }

  /// Returns a 32-bit hash with a per-process seed.
  private static func fingerprint(_ parts: [ByteString]) -> ByteString {
    var hasher = Hasher()
    for part in parts {
      hasher.combine(part.utf8.count)
      hasher.combine(part)
    }
    return ByteString(UInt32(truncatingIfNeeded: hasher.finalize()), radix: 16)
  }
}
