internal import KeelsonAPIMachinery
public import KeelsonDocuments
internal import KeelsonKinds
public import KeelsonPrimitives
internal import KeelsonRequests
public import KeelsonSerialization

/// The outcome of planning a write: the change to the store, and the response.
public struct WritePlan: Sendable {
  public enum Change: Hashable, Sendable {
    case write(Bytes)
    case delete
    /// Nothing is written, so watchers see no event.
    case none
  }

  /// The change to the store. It applies only if the object's record has not changed since planning.
  public var change: Change
  public var status = 200
  public var warnings: [ByteString] = []
  /// Whether the object is removed, or would be without dry run.
  public var removesObject = false
  /// Whether the write is to the subresource `status`, and leaves the metadata as it is.
  package internal(set) var isStatusUpdate = false
  /// Other records that the plan depends on, as preconditions or as writes in the same transaction.
  public var related: [RelatedRecord] = []
  /// The webhook calls to make first. The plan has no other content then.
  public private(set) var pendingCalls: WebhookCalls?
  /// The value that a dry run would have written.
  package internal(set) var dryRunValue: Bytes?
  /// The encoded object, also in a dry run. It is set only for custom resources and partial updates.
  var stored: Bytes?
  /// The record to respond with, instead of `object`.
  private(set) var unchanged: StoredRecord?
  /// Whether `object` lacks fields that `stored` has.
  var isPartial = false
  /// The response in the requested version.
  private var object: Value
  /// The schema for adding never-omitted fields to `object` on demand. Most responses use the stored bytes instead.
  private var completionSchema: SchemaType?
  /// The creator's field set as JSON, if the object's `managedFields` entry omits it.
  var creatorFields: Bytes?
  /// Whether the response is an object instead of a `Status`.
  private var isObject = true

  init(_ change: Change, response object: Value, status: Int = 200, warnings: [ByteString] = []) {
    self.change = change
    self.object = object
    self.status = status
    self.warnings = warnings
  }

  /// Creates a plan that responds with `object`. The fields that responses never omit are added on demand.
  init(
    _ change: Change, unfinished object: Value, _ target: WriteTarget, status: Int = 200,
    warnings: [ByteString] = []
  ) {
    self.init(change, response: object, status: status, warnings: warnings)
    completionSchema = target.responseSchema
  }

  /// Creates the plan of an apply that is known to change nothing. Its response is the record.
  init(repeating record: StoredRecord) {
    self.init(.none, response: .null)
    unchanged = record
  }

  init(awaiting calls: WebhookCalls) {
    self.init(.none, response: .null)
    pendingCalls = calls
  }

  /// Creates a plan whose response is a successful `Status`.
  init(_ change: Change, done details: APIError.Details?, status: Int = 200) {
    var body: Value.Object = [
      "kind": "Status", "apiVersion": "v1", "metadata": .emptyObject, "status": "Success",
    ]
    if let details { body["details"] = details.value }
    if status != 200 { body["code"] = .integer(Int64(status)) }
    self.init(change, response: .object(body), status: status)
    isObject = false
  }

  /// Transforms the response, unless it is a `Status`.
  mutating func mapObject(_ change: (Value) throws(APIError) -> Value) throws(APIError) {
    if isObject { object = try change(object) }
  }

  /// Returns the encoded object of a change if the response is that same whole object.
  func writtenObject(_ type: ResourceType) -> Bytes? {
    if isPartial, change == .delete { return stored }
    guard isObject, case .write(let bytes) = change, object["kind"]?.string == type.kind else {
      return nil
    }
    return bytes
  }

  func key(_ type: ResourceType) -> Bytes {
    let namespace = object[path: "metadata", "namespace"]?.string
    return type.key(namespace: namespace, name: object.string("metadata", "name"))
  }

  /// The ClusterIPs and NodePorts of the object, if it is a Service.
  var claims: ServiceAllocations { ServiceAllocations(object) }

  public var annotations: Value? { object[path: "metadata", "annotations"] }
  package var managedFields: [Value] { object.list("metadata", "managedFields") }
  package var isTerminating: Bool { object[path: "metadata", "deletionTimestamp"] != nil }

  /// Returns the response body. `revision` is that of the write, and is ignored if nothing changes.
  public func response(at revision: Revision) -> Value {
    var object = object
    if let schema = completionSchema {
      if isPartial, let stored, let whole = StoredValue(stored).object {
        let version = object[path: "metadata", "resourceVersion"]
        object = ObjectDefaults.defaulted(whole, schema).withMetadata {
          $0["resourceVersion"] = version
        }
      }
      object = ResponseForm.completed(object, schema)
    }
    if let creatorFields, let fields = try? Value(json: creatorFields) {
      object = object.withMetadata { metadata in
        let entry = metadata["managedFields"]?.elements?.first?.with("fieldsV1", fields)
        metadata["managedFields"] = entry.map { .array([$0]) }
      }
    }
    guard isObject, change != .none, case .object(var body) = object,
      case .object(var metadata)? = body["metadata"]
    else { return object }
    metadata["resourceVersion"] = .string(ByteString(revision.rawValue))
    body["metadata"] = .object(metadata)
    return .object(body)
  }
}
