public import APIMachinery
public import Documents
public import Serialization

/// The part that conversions have in the plan of one request.
///
/// A plan that needs one is worth nothing before it has come, and is made again then: up to there it becomes the same one.
///
/// Used by one thread, for one plan.
public final class PlannedConversions: @unchecked Sendable {
  /// What has been converted for the request.
  private let replies: [ConversionReply]
  private let stamp: RequestStamp
  private let schema: Schema
  /// What has to be converted before the plan can be made.
  public private(set) var pendingCall: ConversionCall?
  /// What is answered because something could not be converted.
  public private(set) var failure: APIError?

  public init(_ replies: [ConversionReply], _ stamp: RequestStamp, _ schema: Schema) {
    self.replies = replies
    self.stamp = stamp
    self.schema = schema
  }

  /// Objects in another version.
  /// - Parameter isNeeded: whether the request is refused if they cannot be converted.
  /// - Throws: if that is not known yet, so that the plan does not count, or has failed.
  func converted(
    _ objects: [Value], _ type: ResourceType, to apiVersion: String, isNeeded: Bool = true
  ) throws(APIError) -> [Value] {
    do throws(APIError) {
      // Numbers from here on belong to nothing else that the request makes up.
      let call = try ConversionCall(
        objects, type, to: apiVersion, schema, at: stamp.numbered(1 << 33 + replies.count))
      if let reply = replies.last(where: { $0.call.isSame(as: call) }) {
        return try reply.objects.get()
      }
      // One at a time: what is asked for next may have come of this one.
      pendingCall = pendingCall ?? call
    } catch {
      if isNeeded { failure = failure ?? error }
      throw error
    }
    throw .internalError("a webhook has to convert objects first")
  }
}

extension ResourceType {
  /// An object in another version of its kind; as it is where that has no place for it.
  /// - Parameter conversions: those of the plan that needs it.
  /// - Throws: if a webhook has to be asked first, or has failed: whoever makes the plan looks there.
  func converted(
    _ object: Value, to apiVersion: String, by conversions: PlannedConversions?
  ) throws(APIError) -> Value {
    try converted([object], to: apiVersion, by: conversions)[0]
  }

  /// The same for several, all of one version.
  /// - Parameter isNeeded: whether the request is refused if they cannot be converted.
  public func converted(
    _ objects: [Value], to apiVersion: String, by conversions: PlannedConversions?,
    isNeeded: Bool = true
  ) throws(APIError) -> [Value] {
    guard let conversions, conversion != nil, objects[0]["apiVersion"]?.text != apiVersion else {
      return objects.map { converted($0, to: apiVersion) }
    }
    return try conversions.converted(objects, self, to: apiVersion, isNeeded: isNeeded)
  }
}

extension StoredRecord {
  /// The same for whoever makes a plan, in which a webhook may have to convert the object first.
  public func object(
    _ type: ResourceType, in apiVersion: String, by conversions: PlannedConversions?,
    readAs stored: StoredValue? = nil
  ) throws(APIError) -> Value {
    if type.conversion == nil { return try object(type, in: apiVersion, readAs: stored) }
    let stored = stored ?? StoredValue(value)
    let own = stored.object?["apiVersion"]?.text ?? apiVersion
    let object = type.defaulted(try object(type, in: own, readAs: stored))
    return try type.converted(object, to: apiVersion, by: conversions)
  }
}
