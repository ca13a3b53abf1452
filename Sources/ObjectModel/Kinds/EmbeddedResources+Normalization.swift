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
      let members = (metadata.object?.members ?? []).filter(isMetadataField)
      let known = Value.object(Value.Object(inOrder: members))
        .pruningUnknownFields(of: .structure(metadataType))
      return resource.with("metadata", ObjectDefaults.normalized(known, metadataType))
    }
  }

  /// Drops the malformed and unknown fields from a stored object's own metadata, because one of them would keep typed
  /// clients from decoding the whole list. An object from before Kubernetes 1.11 also gets its `generation`.
  static func withUsableMetadata(_ object: Value) -> Value {
    guard var metadata = object["metadata"]?.object else { return object }
    let lacksGeneration = metadata["generation"]?.integerValue ?? 0 == 0
    guard lacksGeneration || !metadata.members.allSatisfy(isMetadataField) else { return object }

    metadata = Value.Object(inOrder: metadata.members.filter(isMetadataField))
    if lacksGeneration { metadata["generation"] = 1 }
    return object.with("metadata", .object(metadata))
  }

  private static func isMetadataField(_ member: Value.Object.Member) -> Bool {
    metadataType.type(ofField: member.name).map { isWellFormed(member.value, $0) } ?? false
  }
}
