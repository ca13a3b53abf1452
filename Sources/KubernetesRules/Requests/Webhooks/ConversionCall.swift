internal import KeelsonAPIMachinery
internal import KeelsonDocuments
public import KeelsonPrimitives

/// A request to a CRD's conversion webhook to convert objects to another version.
///
/// Source: https://kubernetes.io/docs/tasks/extend-kubernetes/custom-resources/custom-resource-definition-versioning.
public struct ConversionCall: WebhookRequest {
  /// The objects to convert. Never empty.
  let objects: [Value]
  let apiVersion: ByteString
  let type: ResourceType
  /// The schema of the desired version; nil if it has none.
  let schema: SchemaType?
  /// The version of `ConversionReview` to send.
  let reviewVersion: ByteString
  /// The request's UID, which the response must repeat.
  let uid: ByteString
  public let address: WebhookAddress

  /// Creates a call. Throws if the webhook accepts neither v1 nor v1beta1 reviews.
  /// - Parameter stamp: must have different random bits for each call.
  init(
    _ objects: [Value], _ type: ResourceType, to apiVersion: ByteString, _ schema: Schema,
    at stamp: RequestStamp
  ) throws(APIError) {
    guard let webhook = type.conversion else { fatalError("\(type.kind) has no webhook") }
    let version = webhook.reviewVersions.first { ["v1", "v1beta1"].contains($0) }
    guard let version else { throw .unknown("no supported conversion review versions") }
    self.objects = objects
    self.type = type
    self.apiVersion = apiVersion
    self.schema = schema.type(apiVersion: apiVersion, kind: type.kind)
    reviewVersion = version
    uid = stamp.uniqueIdentifier
    address = WebhookAddress(webhook.client)
  }

  public var timeoutSeconds: Int64 { ObjectLimits.conversionSeconds }

  public var webhookIdentity: ByteString { "CustomResourceDefinition/\(type.qualifiedName)" }

  /// The `ConversionReview` to send. Cost: O(objects).
  public var body: Bytes {
    var text = Bytes(
      #"{"kind":"ConversionReview","apiVersion":"apiextensions.k8s.io/\#(reviewVersion)","#.utf8)
    text += Bytes(
      #""request":{"uid":"\#(uid)","desiredAPIVersion":"\#(apiVersion)","objects":["#.utf8)
    for (index, object) in objects.enumerated() {
      if index > 0 { text.append(UInt8(ascii: ",")) }
      // The resourceVersion is the store's revision, and not part of the stored object.
      text += object.withMetadata { $0["resourceVersion"] = nil }.goJSON
    }
    return text + Bytes("]}}".utf8)
  }

  /// Returns whether both calls convert the same objects to the same version, so that one reply serves both.
  func isSame(as other: ConversionCall) -> Bool {
    apiVersion == other.apiVersion && type == other.type && objects == other.objects
  }
}
