public import KeelsonDocuments
public import KeelsonPrimitives

/// An object of any kind, with the fields that all kinds have by convention.
public struct GenericObject: KindFields, MetadataFields {
  public static var schemaName: StaticString { "" }

  public var raw: Value

  @inlinable public init(raw: Value) { self.raw = raw }

  @inlinable public var spec: Value? {
    get { Value(ifPresent: Pod(raw).spec.raw) }
    set { raw.setField("spec", newValue) }
  }

  @inlinable public var status: Value? {
    get { Value(ifPresent: Pod(raw).status.raw) }
    set { raw.setField("status", newValue) }
  }

  /// The entries of `status.conditions`.
  @inlinable public var conditions: ListView<Condition> {
    get { Service(raw).status.conditions }
    set { raw = raw.with(path: ["status", "conditions"], newValue.isEmpty ? nil : newValue.raw) }
  }
}

extension Value {
  /// The metadata of an object of any kind.
  @inlinable package var metadata: ObjectMeta {
    get { GenericObject(self).metadata }
    set { setField("metadata", newValue.raw) }
  }
}
