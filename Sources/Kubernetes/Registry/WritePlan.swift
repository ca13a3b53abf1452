internal import APIMachinery
public import Admission
public import Documents
public import Primitives
public import Requests
public import Serialization

/// What becomes of a request: what is to be written, and the answer.
public struct WritePlan: Sendable {
  /// What happens to the object's record.
  public enum Change: Hashable, Sendable {
    /// It is put there, or replaces what is there.
    case write(Bytes)
    /// It goes away.
    case delete
    /// It stays as it is, so that nobody hears of a change.
    case none
  }

  /// What happens to the object's record, if it is still the one that the plan was made for.
  public var change: Change
  /// The HTTP status of the answer, once that is done.
  public var status = 200
  /// The texts of `Warning` headers.
  public var warnings: [String] = []
  /// Whether the object goes away, or would if this were no dry run.
  public var removesObject = false
  /// Records of others that the plan goes by. The change may only happen while they are the same, and changes some of
  /// them with the object.
  public var related: [RelatedRecord] = []
  /// Webhooks that have to be asked before there is a plan. Their answers go to `WriteRequest.note`, and then the plan is to
  /// be made again.
  public private(set) var calls: [WebhookCall] = []
  /// Objects that have to be converted before there is a plan. What comes of it goes to `WriteRequest.note`, too.
  public private(set) var conversion: ConversionCall?
  /// How the object lies in the store then, or would if this were no dry run, where a webhook converts it on its way there.
  var stored: Bytes?
  /// What is answered, in the version that was asked for.
  private var object: Value
  /// What the object is of, if it lacks fields that an answer always has: as a rule the answer is made of what is written.
  private var completionSchema: SchemaType?
  /// The fields that the creator of the object owns, in JSON, if the object's own entry does not name them.
  var creatorFields: Bytes?
  /// Whether the answer is an object that the change makes, and not a `Status`.
  private var isObject = true

  init(_ change: Change, response object: Value, status: Int = 200, warnings: [String] = []) {
    self.change = change
    self.object = object
    self.status = status
    self.warnings = warnings
  }

  /// - Parameter object: as it is to be, without what only an answer has.
  init(
    _ change: Change, unfinished object: Value, _ target: WriteTarget, status: Int = 200,
    warnings: [String] = []
  ) {
    self.init(change, response: object, status: status, warnings: warnings)
    completionSchema = target.responseSchema
  }

  /// Has webhooks asked first.
  init(awaiting calls: [WebhookCall]) {
    self.init(.none, response: .null)
    self.calls = calls
  }

  /// Has objects converted first.
  init(awaiting conversion: ConversionCall) {
    self.init(.none, response: .null)
    self.conversion = conversion
  }

  /// Answers that something was done.
  init(_ change: Change, done details: APIError.Details?, status: Int = 200) {
    var body: Value.Object = [
      "kind": "Status", "apiVersion": "v1", "metadata": .emptyObject, "status": "Success",
    ]
    if let details { body["details"] = details.value }
    if status != 200 { body["code"] = .integer(Int64(status)) }
    self.init(change, response: .object(body), status: status)
    isObject = false
  }

  /// Has the object answered in another form, if it is one.
  mutating func mapObject(_ change: (Value) throws(APIError) -> Value) throws(APIError) {
    if isObject { object = try change(object) }
  }

  /// The bytes that are written if they are the object that is answered, as a whole.
  func writtenObject(_ type: ResourceType) -> Bytes? {
    guard isObject, case .write(let bytes) = change, object["kind"]?.text == type.kind else {
      return nil
    }
    return bytes
  }

  /// What the object takes if it is a service.
  var claims: ServiceAllocations { ServiceAllocations(object) }

  /// The annotations of the object that is answered; nil if it has none.
  public var annotations: Value? { object[path: "metadata", "annotations"] }

  /// The answer's body.
  /// - Parameter revision: that of the change; without meaning if nothing changes.
  public func response(at revision: Revision) -> Value {
    var object = completionSchema.map { ResponseForm.completed(self.object, $0) } ?? self.object
    if let creatorFields, let fields = try? Value(json: creatorFields) {
      object = object.withMetadata { metadata in
        let entry = metadata["managedFields"]?.elements?.first?.with("fieldsV1", fields)
        metadata["managedFields"] = entry.map { .array([$0]) }
      }
    }
    guard isObject, change != .none, case .object(var body) = object,
      case .object(var metadata)? = body["metadata"]
    else { return object }
    metadata["resourceVersion"] = .string(String(revision.rawValue))
    body["metadata"] = .object(metadata)
    return .object(body)
  }
}

extension AdmissionChain {
  /// The same for a request whose plan is made already: the plan with further warnings.
  /// - Parameter current: the record of the object as it is.
  func validateDynamically(
    _ plan: WritePlan, _ operation: AdmissionAttributes.Operation, _ object: Value?,
    replacing current: StoredRecord? = nil, subresource: String? = nil
  ) throws(APIError) -> WritePlan {
    if !needsSlowAdmission(operation, subresource: subresource) { return plan }
    var plan = plan
    let old = try current.map { record throws(APIError) in
      target.inResponseForm(try target.read(record))
    }
    plan.warnings += try validateDynamically(
      operation, object, replacing: old, subresource: subresource)
    return plan
  }
}
