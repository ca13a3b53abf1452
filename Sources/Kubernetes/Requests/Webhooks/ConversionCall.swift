internal import APIMachinery
internal import Documents
public import Primitives

/// Objects of one kind that the webhook of their definition is to bring into another version.
///
/// Source: https://kubernetes.io/docs/tasks/extend-kubernetes/custom-resources/custom-resource-definition-versioning.
public struct ConversionCall: WebhookRequest {
  /// The objects as they are. Never empty.
  let objects: [Value]
  /// The version that they are wanted in.
  let apiVersion: String
  let type: ResourceType
  /// What objects of that version are made of; nil if nobody knows.
  let schema: SchemaType?
  /// The version of the review.
  let reviewVersion: String
  /// What the answer has to name.
  let uid: String
  /// Where the webhook is.
  public let address: WebhookAddress

  /// - Parameter stamp: has random bits that are others for each call.
  /// - Throws: if the webhook takes no review that is known.
  init(
    _ objects: [Value], _ type: ResourceType, to apiVersion: String, _ schema: Schema,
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

  /// Seconds that it has for an answer.
  public var timeoutSeconds: Int64 { ObjectLimits.conversionSeconds }

  /// What tells the webhook apart from all others.
  public var webhookIdentity: String { "CustomResourceDefinition/\(type.qualifiedName)" }

  /// What the webhook is sent: a `ConversionReview`. Cost: O(objects).
  public var body: Bytes {
    var text = Bytes(
      #"{"kind":"ConversionReview","apiVersion":"apiextensions.k8s.io/\#(reviewVersion)","#.utf8)
    text += Bytes(
      #""request":{"uid":"\#(uid)","desiredAPIVersion":"\#(apiVersion)","objects":["#.utf8)
    for (index, object) in objects.enumerated() {
      if index > 0 { text.append(UInt8(ascii: ",")) }
      // The store says which revision it is, not the object.
      text += object.withMetadata { $0["resourceVersion"] = nil }.goJSON
    }
    return text + Bytes("]}}".utf8)
  }

  /// Whether an answer to the one question is an answer to the other.
  func isSame(as other: ConversionCall) -> Bool {
    apiVersion == other.apiVersion && type == other.type && objects.count == other.objects.count
      && zip(objects, other.objects).allSatisfy { $0.isIdentical(to: $1) }
  }
}
