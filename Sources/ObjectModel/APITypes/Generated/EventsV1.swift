// Written by scripts/generate/views: do not edit.
// swift-format-ignore-file

public import KeelsonDocuments
public import KeelsonPrimitives

/// The Kubernetes type `io.k8s.api.events.v1.Event`.
///
/// It shares these fields with other types:
///
/// - `apiVersion: ByteString` — APIVersion defines the API group and version of the object, such as apps/v1.
/// - `kind: ByteString` — What the object is, such as Pod.
/// - `metadata: ObjectMeta` — Standard object's metadata: its name, labels and annotations.
/// - `reason: ByteString`
public struct EventsV1Event: BuiltInView, KindFields, MetadataFields, HasReason {
  public static var schemaName: StaticString { "io.k8s.api.events.v1.Event" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var action: ByteString {
    get { ByteString(raw: raw.field(0x616374696f6e0000, 0x0000000000000006, "action")) }
    set { raw.setField("action", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var deprecatedCount: Int64 {
    get { Int64(raw: raw.field(0x6465707265636174, 0x6564436f756e740f, "deprecatedCount")) }
    set { raw.setField("deprecatedCount", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var deprecatedFirstTimestamp: ByteString? {
    get { ByteString(ifPresent: raw.field(0x6465707265636174, 0x65644669727374ff, "deprecatedFirstTimestamp")) }
    set { raw.setField("deprecatedFirstTimestamp", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var deprecatedLastTimestamp: ByteString? {
    get { ByteString(ifPresent: raw.field(0x6465707265636174, 0x65644c61737454ff, "deprecatedLastTimestamp")) }
    set { raw.setField("deprecatedLastTimestamp", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var deprecatedSource: EventSource {
    get { EventSource(raw: raw.field(0x6465707265636174, 0x6564536f757263ff, "deprecatedSource")) }
    set { raw.setField("deprecatedSource", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var eventTime: ByteString? {
    get { ByteString(ifPresent: raw.field(0x6576656e7454696d, 0x6500000000000009, "eventTime")) }
    set { raw.setField("eventTime", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var note: ByteString {
    get { ByteString(raw: raw.field(0x6e6f746500000000, 0x0000000000000004, "note")) }
    set { raw.setField("note", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var regarding: ObjectReference {
    get { ObjectReference(raw: raw.field(0x726567617264696e, 0x6700000000000009, "regarding")) }
    set { raw.setField("regarding", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var related: ObjectReference? {
    get { ObjectReference(ifPresent: raw.field(0x72656c6174656400, 0x0000000000000007, "related")) }
    set { raw.setField("related", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var reportingController: ByteString {
    get { ByteString(raw: raw.field(0x7265706f7274696e, 0x67436f6e74726fff, "reportingController")) }
    set { raw.setField("reportingController", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var reportingInstance: ByteString {
    get { ByteString(raw: raw.field(0x7265706f7274696e, 0x67496e7374616eff, "reportingInstance")) }
    set { raw.setField("reportingInstance", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var series: EventsV1EventSeries? {
    get { EventsV1EventSeries(ifPresent: raw.field(0x7365726965730000, 0x0000000000000006, "series")) }
    set { raw.setField("series", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var type: ByteString {
    get { ByteString(raw: raw.field(0x7479706500000000, 0x0000000000000004, "type")) }
    set { raw.setField("type", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.events.v1.EventSeries`.
public struct EventsV1EventSeries: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.events.v1.EventSeries" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var count: Int64 {
    get { Int64(raw: raw.field(0x636f756e74000000, 0x0000000000000005, "count")) }
    set { raw.setField("count", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var lastObservedTime: ByteString? {
    get { ByteString(ifPresent: raw.field(0x6c6173744f627365, 0x7276656454696dff, "lastObservedTime")) }
    set { raw.setField("lastObservedTime", newValue?.raw) }
  }
}
