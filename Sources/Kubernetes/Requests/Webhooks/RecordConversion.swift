public import APIMachinery
internal import Documents
internal import Kinds
public import Primitives
internal import Serialization

/// Brings what lies in the store into the version that somebody reads, for kinds whose definition has a webhook do that.
///
/// Afterwards records are as if they had been stored in that version, and complete, so that answers, selectors and tables
/// are made of them as of all others.
public struct RecordConversion: Sendable {
  /// Values on their way into the version.
  public struct Batch: Sendable {
    /// What takes the place of each; nil: it stays as it is, or a webhook has to be asked.
    public fileprivate(set) var replacements: [Bytes?]
    /// What it has to be asked; nil: nothing.
    public fileprivate(set) var call: ConversionCall?
    /// Which values the call is about.
    fileprivate var indices: [Int] = []

    /// The same with what came of the call.
    public func replacements(with reply: ConversionReply) throws(APIError) -> [Bytes?] {
      var all = replacements
      for (index, object) in zip(indices, try reply.objects.get()) { all[index] = object.json }
      return all
    }
  }

  private let type: ResourceType
  private let apiVersion: String
  private let schema: Schema
  /// The version as it stands in an object's JSON.
  private let name: Bytes

  /// Nil if all versions of the kind have the same fields.
  /// - Parameter version: the one that is wanted, without its group.
  public init?(_ type: ResourceType, version: String, in kinds: ResourceTable) {
    if type.conversion == nil { return nil }
    self.type = type
    apiVersion = type.apiVersion(version)
    schema = kinds.schema
    name = Value.string(apiVersion).json
  }

  /// What tells conversions apart that may lead to different objects.
  public var identity: String { "\(type.conversion?.revision ?? "") \(type.kind).\(apiVersion)" }

  /// Whether objects usually lie in the store in another version, so that a webhook has to be asked.
  public var expectsWebhook: Bool { apiVersion != type.storageVersion }

  /// Whether a value is another one afterwards.
  public func changes(_ value: Bytes) -> Bool {
    type.defaultingSchemas[apiVersion] != nil || !isInTargetVersion(value)
  }

  /// Whether a webhook has to be asked about a value.
  public func needsWebhook(_ value: Bytes) -> Bool { !isInTargetVersion(value) }

  /// Begins with some values. Cost: for those that change O(their length).
  /// - Parameter stamp: has random bits that are others for each call.
  public func batch(_ values: [Bytes], at stamp: RequestStamp) throws(APIError) -> Batch {
    var batch = Batch(replacements: Array(repeating: nil, count: values.count))
    var objects: [Value] = []
    for (index, value) in values.enumerated() where changes(value) {
      // What cannot be read is for those to tell who write the answer.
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

  /// Whether an object is in the version already, as far as that is seen without reading it.
  private func isInTargetVersion(_ value: Bytes) -> Bool {
    var scanner = JSONScanner(value, in: value.indices)
    var isInTargetVersion = false
    _ = scanner.skipMembers { scanner, member in
      let start = scanner.offset
      guard scanner.skipValue() else { return false }
      // It comes first as a rule.
      guard value[member].elementsEqual("apiVersion".utf8) else { return true }
      isInTargetVersion = value[start..<scanner.offset] == name[...]
      return false
    }
    return isInTargetVersion
  }
}

extension ResourceType {
  /// An object of a definition whose versions differ, with what its version has by default.
  func defaulted(_ object: Value) -> Value {
    defaultingSchemas[object.text("apiVersion")].map { ObjectDefaults.defaulted(object, $0) }
      ?? object
  }
}
