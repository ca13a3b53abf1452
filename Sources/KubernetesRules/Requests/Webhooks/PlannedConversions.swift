public import KeelsonAPIMachinery
public import KeelsonDocuments
internal import KeelsonKinds
public import KeelsonPrimitives
public import KeelsonSerialization

/// Tracks the webhook conversions that planning one write needs.
///
/// Planning is synchronous. If a conversion is missing, the plan is discarded, the webhook is called, and planning
/// starts again. It is deterministic, so it requests the same conversion and finds the reply.
///
/// `@unchecked`: one thread uses an instance, for one plan.
public final class PlannedConversions: @unchecked Sendable {
  /// The replies that the request has received so far.
  private let replies: [ConversionReply]
  private let stamp: RequestStamp
  private let schema: Schema
  /// The call that must complete before the write can be planned.
  public private(set) var pendingCall: ConversionCall?
  /// The error for the client if a required conversion failed.
  public private(set) var failure: APIError?

  public init(_ replies: [ConversionReply], _ stamp: RequestStamp, _ schema: Schema) {
    self.replies = replies
    self.stamp = stamp
    self.schema = schema
  }

  /// Returns the converted objects from an earlier reply, or records the call in `pendingCall` and throws.
  /// - Parameter isNeeded: whether a failed conversion fails the request.
  func converted(
    _ objects: [Value], _ type: ResourceType, to apiVersion: ByteString, isNeeded: Bool = true
  ) throws(APIError) -> [Value] {
    do throws(APIError) {
      // The offset keeps this UID distinct from the other values that are derived from the request's random bits.
      let call = try ConversionCall(
        objects, type, to: apiVersion, schema, at: stamp.numbered(1 << 33 + replies.count))
      if let reply = replies.last(where: { $0.call.isSame(as: call) }) {
        return try reply.objects.get()
      }
      // Only the first missing call is recorded, because later calls may depend on its result.
      pendingCall = pendingCall ?? call
    } catch {
      if isNeeded { failure = failure ?? error }
      throw error
    }
    throw .internalError("a webhook has to convert objects first")
  }
}

extension ResourceType {
  /// Converts an object to another version of its kind, or returns it unchanged if there is no such conversion.
  /// - Throws: if a webhook call is pending or has failed. The planner finds the details in `conversions`.
  func converted(
    _ object: Value, to apiVersion: ByteString, by conversions: PlannedConversions?
  ) throws(APIError) -> Value {
    try converted([object], to: apiVersion, by: conversions)[0]
  }

  /// Decodes records in a version, with one call of the webhook for each version in which they are stored.
  package func objects(
    _ records: ArraySlice<StoredRecord>, in apiVersion: ByteString,
    by conversions: PlannedConversions?
  ) throws(APIError) -> [Value] {
    var objects: [Value] = []
    var unconverted: [ByteString: [Int]] = [:]
    for record in records {
      let stored = conversion == nil ? nil : StoredValue(record.value)
      let version = stored?.object?["apiVersion"]?.string ?? apiVersion
      if version != apiVersion { unconverted[version, default: []].append(objects.count) }
      objects.append(try record.object(self, in: version, by: nil, readAs: stored))
    }
    for (_, indexes) in unconverted.sorted(by: { $0.key < $1.key }) {
      let converted = try self.converted(
        indexes.map { objects[$0] }, to: apiVersion, by: conversions)
      for (index, object) in zip(indexes, converted) { objects[index] = object }
    }
    return objects
  }

  /// Converts several objects, which must all have the same version.
  /// - Parameter isNeeded: whether a failed conversion fails the request.
  public func converted(
    _ objects: [Value], to apiVersion: ByteString, by conversions: PlannedConversions?,
    isNeeded: Bool = true
  ) throws(APIError) -> [Value] {
    guard let conversions, conversion != nil, objects[0]["apiVersion"]?.string != apiVersion else {
      return objects.map { converted($0, to: apiVersion) }
    }
    return try conversions.converted(objects, self, to: apiVersion, isNeeded: isNeeded)
  }
}

extension StoredRecord {
  /// Decodes the record in a version while a write is planned, which may require a call to the conversion webhook.
  public func object(
    _ type: ResourceType, in apiVersion: ByteString, by conversions: PlannedConversions?,
    readAs stored: StoredValue? = nil
  ) throws(APIError) -> Value {
    if type.conversion == nil { return try object(type, in: apiVersion, readAs: stored) }
    let stored = stored ?? StoredValue(value)
    let own = stored.object?["apiVersion"]?.string ?? apiVersion
    let object = type.normalized(stored: try object(type, in: own, readAs: stored))
    return try type.converted(object, to: apiVersion, by: conversions)
  }
}
