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
  /// Shared by the calls of one write, whose objects differ little.
  var fieldCache: FieldJSONCache?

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

  /// The `AdmissionReview` to send. Each access encodes it again.
  public var body: Bytes {
    var text = TextBuffer(capacity: 32 << 10)
    text.append(#"{"kind":"AdmissionReview","apiVersion":"#)
    text.appendText("admission.k8s.io/" + (webhook.reviewVersion ?? "v1"))
    text.append(#","request":{"uid":"#)
    text.appendText(uid)

    var facts = request.request(as: matched)
    // Webhooks recognize the deletion of a collection by the missing name. Rules and expressions still see the name, so
    // that this is no way around them.
    if request.target.options.isPartOfCollection { facts = facts.with("name", nil) }
    for (field, order) in Self.fields {
      guard let value = facts[field], value != "" else { continue }
      text.append(UInt8(ascii: ","))
      Self.append(field, value, order, to: &text)
    }

    text.append(#","object":"#)
    append(request.object, to: &text)
    text.append(#","oldObject":"#)
    append(request.old, to: &text)
    text.append(request.target.options.reportsDryRun ? #","dryRun":true,"# : #","dryRun":false,"#)
    Self.append("options", facts["options"] ?? .null, Self.options, to: &text)
    text.append("}}")
    return text.bytes
  }

  /// Whether the webhook has received the request's object as it is, apart from members that Go writes as null.
  var showsObjectUnchanged: Bool {
    let target = request.target
    return matched == MatchedResource(target) && request.kind.kind == target.type.kind
      && (target.responseSchema != nil || target.type.isCustom)
  }

  /// Encodes an object as JSON in the matched version.
  func shown(_ object: Value) -> Bytes {
    var text = TextBuffer()
    ValueJSON.appendObject(request.converted(object, to: matched), to: &text)
    return text.bytes
  }

  private func append(_ object: Value?, to text: inout TextBuffer) {
    guard let object else { return text.append("null") }
    ValueJSON.appendObject(request.converted(object, to: matched), cache: fieldCache, to: &text)
  }

  /// Appends a member of an object. If `order` has names, the value's own members are written in that order.
  private static func append(
    _ name: ByteString, _ value: Value, _ order: [ByteString], to text: inout TextBuffer
  ) {
    text.appendText(name)
    text.append(UInt8(ascii: ":"))
    if order.isEmpty || value.isNull { return text.appendGoJSON(value) }

    text.append(UInt8(ascii: "{"))
    for name in order {
      guard let member = value[name] else { continue }
      if text.last != UInt8(ascii: "{") { text.append(UInt8(ascii: ",")) }
      append(name, member, [], to: &text)
    }
    text.append(UInt8(ascii: "}"))
  }
}
