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
}
