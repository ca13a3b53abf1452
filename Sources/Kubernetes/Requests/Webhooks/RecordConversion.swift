public import APIMachinery
internal import Documents
internal import Kinds
public import Primitives
internal import Serialization

/// Converts stored custom resources to the requested version on reads, if their CRD has a conversion webhook.
///
/// The results are defaulted and look as if they had been stored in that version, so responses, selectors and tables
/// need no special handling.
public struct RecordConversion: Sendable {
  /// A batch of stored values that are being converted.
  public struct Batch: Sendable {
    /// The new value at each index; nil if the value is unchanged or awaits the webhook.
    public fileprivate(set) var replacements: [Bytes?]
    /// The webhook call; nil if the batch needs none.
    public fileprivate(set) var call: ConversionCall?
    /// The indices of the values that the call converts.
    fileprivate var indices: [Int] = []

    /// Returns the replacements including the webhook's results.
    public func replacements(with reply: ConversionReply) throws(APIError) -> [Bytes?] {
      var all = replacements
      for (index, object) in zip(indices, try reply.objects.get()) { all[index] = object.json }
      return all
    }
  }

  private let type: ResourceType
  private let apiVersion: String
  private let schema: Schema
  /// The target `apiVersion` as a JSON string.
  private let name: Bytes

  /// Creates a conversion to `version`, which excludes the group; nil if the kind has no conversion webhook.
  public init?(_ type: ResourceType, version: String, in kinds: ResourceTable) {
    if type.conversion == nil { return nil }
    self.type = type
    apiVersion = type.apiVersion(version)
    schema = kinds.schema
    name = Value.string(apiVersion).json
  }

  /// A key that differs between conversions that may give different results.
  public var identity: String { "\(type.conversion?.revision ?? "") \(type.kind).\(apiVersion)" }

  /// Whether the target differs from the storage version, so that most objects need the webhook.
  public var expectsWebhook: Bool { apiVersion != type.storageVersion }

  /// Returns whether conversion or defaulting may change a stored value.
  public func changes(_ value: Bytes) -> Bool {
    type.defaultingSchemas[apiVersion] != nil || !isInTargetVersion(value)
  }

  public func needsWebhook(_ value: Bytes) -> Bool { !isInTargetVersion(value) }

  /// Defaults the values and prepares the webhook call. Cost: O(size) for each value that changes.
  /// - Parameter stamp: must have different random bits for each call.
  public func batch(_ values: [Bytes], at stamp: RequestStamp) throws(APIError) -> Batch {
    var batch = Batch(replacements: Array(repeating: nil, count: values.count))
    var objects: [Value] = []
    for (index, value) in values.enumerated() where changes(value) {
      // An undecodable value is left for the response encoder to report.
      guard let object = StoredValue(value).object.map(type.defaulted) else { continue }
      if object["apiVersion"]?.text == apiVersion {
        batch.replacements[index] = object.json
      } else {
        objects.append(object)
        batch.indices.append(index)
      }
    }
    if !objects.isEmpty {
      batch.call = try ConversionCall(objects, type, to: apiVersion, schema, at: stamp)
    }
    return batch
  }

  /// Returns whether a stored object has the target `apiVersion`, without decoding the object.
  private func isInTargetVersion(_ value: Bytes) -> Bool {
    var scanner = JSONScanner(value, in: value.indices)
    var isInTargetVersion = false
    _ = scanner.skipMembers { scanner, member in
      let start = scanner.offset
      guard scanner.skipValue() else { return false }
      // `apiVersion` is usually the first member.
      guard value[member].elementsEqual("apiVersion".utf8) else { return true }
      isInTargetVersion = value[start..<scanner.offset] == name[...]
      return false
    }
    return isInTargetVersion
  }
}

extension ResourceType {
  /// Applies the defaults of the object's own version, for a CRD with a conversion webhook.
  func defaulted(_ object: Value) -> Value {
    defaultingSchemas[object.text("apiVersion")].map { ObjectDefaults.defaulted(object, $0) }
      ?? object
  }
}
