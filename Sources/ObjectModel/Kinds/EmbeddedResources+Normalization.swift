public import KeelsonAPIMachinery
public import KeelsonDocuments
internal import KeelsonPrimitives

extension EmbeddedResources {
  /// Reduces each embedded resource's metadata to the well-formed fields of `ObjectMeta`, and drops an `apiVersion` or
  /// `kind` that is not a string.
  public static func normalized(_ value: Value, _ schema: StructuralSchema) -> Value {
    schema.mapEmbeddedResources(in: value) { resource, _ in
      var resource = resource
      for name in ["apiVersion", "kind"] where resource[name]?.string == nil {
        resource = resource.with(name, nil)
      }
      guard let metadata = resource["metadata"], metadata.isNull || metadata.object != nil else {
        return resource
      }
      let members = (metadata.object?.members ?? []).filter { member in
        metadataType.type(ofField: member.name).map { isWellFormed(member.value, $0) } ?? false
      }
      let known = Value.object(Value.Object(inOrder: members))
        .pruningUnknownFields(of: .structure(metadataType))
      return resource.with("metadata", ObjectDefaults.normalized(known, metadataType))
    }
  }

  /// Drops the unknown and mistyped fields from a stored object's own metadata, which a client of the etcd API can
  /// write. One such field would keep typed clients from decoding the whole list, and the object from being updated.
  static func withUsableMetadata(_ object: Value) -> Value {
    guard let metadata = object["metadata"]?.object, !metadata.members.allSatisfy(isUsable) else {
      return object
    }

    var usable = Value.Object(inOrder: metadata.members.filter(isUsable))
    if metadata["generation"] != nil, usable["generation"] == nil {
      usable["generation"] = 1
    }
    return object.with("metadata", .object(usable))
  }

  /// Looks as deep as `StructuralSchema.skipUnchanged` does, because every read pays for it.
  private static func isUsable(_ member: Value.Object.Member) -> Bool {
    guard let type = metadataType.type(ofField: member.name) else { return false }

    return switch (type, member.value) {
    case (.time, .string), (.list(.structure), .array): true
    case (_, .null): member.name != "generation"
    default: isWellFormed(member.value, type)
    }
  }
}
