internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonEncoding
public import KeelsonPrimitives
public import KeelsonRequests

/// A call to an admission webhook that a write must wait for.
public struct WebhookCall: WebhookRequest {
  let webhook: Webhook
  let request: AdmissionAttributes
  let matched: MatchedResource
  /// The UID that the response must echo.
  var uid = ""
  var isReinvocation = false

  public var address: WebhookAddress { webhook.address }

  package var isMutating: Bool { webhook.isMutating }

  public var timeoutSeconds: Int64 { webhook.timeoutSeconds }

  public var webhookIdentity: ByteString { webhook.identity }

  /// Whether a reply to `other` is also valid for this call.
  func isSame(as other: WebhookCall) -> Bool {
    webhook.identity == other.webhook.identity && matched == other.matched
      && isReinvocation == other.isReinvocation && request.operation == other.request.operation
      && request.object == other.request.object && request.old == other.request.old
  }

  /// The fields of an `AdmissionRequest` and their nested fields, in kube-apiserver's order.
  private static let fields: KeyValuePairs<ByteString, [ByteString]> = [
    "kind": kind, "resource": resource, "subResource": [], "requestKind": kind,
    "requestResource": resource, "requestSubResource": [], "name": [], "namespace": [],
    "operation": [], "userInfo": ["username", "uid", "groups", "extra"],
  ]
  private static let kind = ["group", "version", "kind"]
  private static let resource = ["group", "version", "resource"]
  private static let options = [
    "kind", "apiVersion", "gracePeriodSeconds", "preconditions", "orphanDependents",
    "propagationPolicy", "dryRun", "fieldManager", "fieldValidation",
  ]

  /// The `AdmissionReview` to send. Each access encodes the objects again.
  public var body: Bytes {
    let version = webhook.reviewVersion ?? "v1"
    var text = Bytes(
      #"{"kind":"AdmissionReview","apiVersion":"admission.k8s.io/\#(version)","request":{"uid":"\#(uid)""#
        .utf8)
    var facts = request.request(as: matched)
    // Webhooks recognize the deletion of a collection by the missing name. Rules and expressions still see the name, so
    // that this is no way around them.
    if request.target.options.isPartOfCollection { facts = facts.with("name", nil) }
    for (field, order) in Self.fields {
      guard let value = facts[field], value != "" else { continue }
      text += Bytes(",\"\(field)\":".utf8)
      Self.append(value, order, to: &text)
    }
    text += Bytes(",\"object\":".utf8) + shown(request.object)
    text += Bytes(",\"oldObject\":".utf8) + shown(request.old)
    text += Bytes(",\"dryRun\":\(request.target.options.reportsDryRun),\"options\":".utf8)
    Self.append(facts["options"] ?? .null, Self.options, to: &text)
    return text + Bytes("}}".utf8)
  }

  /// Whether the webhook has received the request's object as it is, apart from members that Go writes as null.
  var showsObjectUnchanged: Bool {
    let target = request.target
    return matched == MatchedResource(target) && request.kind.kind == target.type.kind
      && (target.responseSchema != nil || target.type.isCustom)
  }

  /// Encodes an object as JSON in the matched version.
  func shown(_ object: Value?) -> Bytes {
    guard let object else { return Bytes("null".utf8) }
    return Bytes(
      ResponseFormat(.json).responseBody(request.converted(object, to: matched)).dropLast())
  }

  /// Appends an object with its members in the given order.
  private static func append(_ value: Value, _ order: [ByteString], to text: inout Bytes) {
    if order.isEmpty || value.isNull {
      text += value.goJSON
      return
    }
    let members = order.compactMap { name in
      value[name].map { Bytes("\"\(name)\":".utf8) + $0.goJSON }
    }
    text +=
      Bytes("{".utf8) + Bytes(members.joined(separator: [UInt8(ascii: ",")]))
      + Bytes("}".utf8)
  }
}
