public import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonKinds
public import KeelsonPrimitives
internal import KeelsonSerialization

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
  private let apiVersion: ByteString
  private let schema: Schema

  /// Creates a conversion to `version`, which excludes the group; nil if the kind has no conversion webhook.
  public init?(_ type: ResourceType, version: ByteString, in kinds: ResourceTable) {
    if type.conversion == nil { return nil }
    self.type = type
    apiVersion = type.apiVersion(version)
    schema = kinds.schema
  }

  /// A key that differs between conversions that may give different results.
  public var identity: ByteString { "\(Base64.encoded(type.specDigest)) \(apiVersion)" }

  /// Whether the target differs from the storage version, so that most objects need the webhook.
  public var expectsWebhook: Bool { apiVersion != type.storageVersion }

  /// Returns whether conversion, pruning or defaulting may change a stored value.
  public func changes(_ value: Bytes) -> Bool {
    needsWebhook(value) || !type.isNormalized(stored: value, in: apiVersion)
  }

  public func needsWebhook(_ value: Bytes) -> Bool {
    ResourceType.apiVersion(ofStored: value) != apiVersion
  }

  /// Prunes and defaults the values, and prepares the webhook call. Cost: O(size) for each value that changes.
  /// - Parameter stamp: must have different random bits for each call.
  public func batch(_ values: [Bytes], at stamp: RequestStamp) throws(APIError) -> Batch {
    var batch = Batch(replacements: Array(repeating: nil, count: values.count))
    var objects: [Value] = []
    for (index, value) in values.enumerated() where changes(value) {
      // An undecodable value is left for the response encoder to report.
      guard let object = StoredValue(value).object.map(type.normalized(stored:)) else { continue }
      if object["apiVersion"]?.string == apiVersion {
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
}
