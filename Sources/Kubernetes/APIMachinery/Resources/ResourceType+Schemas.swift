extension ResourceType {
  /// The schema for defaulting on read, if the CRD declares defaults and has no conversion webhook.
  public var defaultingSchema: SchemaType? {
    conversion == nil ? defaultingSchemas[storageVersion] : nil
  }

  /// The schemas that declare defaults, by `apiVersion`.
  public var defaultingSchemas: [String: SchemaType] {
    schemas.filter { FieldType.structure($0.value).hasDefaults }
  }
}
