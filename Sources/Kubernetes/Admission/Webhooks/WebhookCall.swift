internal import Documents
internal import Encoding
public import Primitives
public import Requests

/// A question to a webhook, without whose answer a request cannot be carried out.
public struct WebhookCall: WebhookRequest {
  let webhook: Webhook
  /// The request that it is about.
  let request: AdmissionAttributes
  /// The resource and version under which a rule of the webhook took the request.
  let matched: MatchedResource
  /// What the answer has to name.
  var uid = ""

  /// Where the webhook is.
  public var address: WebhookAddress { webhook.address }

  /// Seconds that it has for an answer.
  public var timeoutSeconds: Int64 { webhook.timeoutSeconds }

  /// What tells the webhook apart from all others.
  public var webhookIdentity: String { webhook.identity }

  /// Whether an answer to the one question is an answer to the other.
  func isSame(as other: WebhookCall) -> Bool {
    func isSame(_ value: Value?, _ other: Value?) -> Bool {
      guard let value, let other else { return value == nil && other == nil }
      return value.isIdentical(to: other)
    }
    return webhook.identity == other.webhook.identity && matched == other.matched
      && request.operation == other.request.operation
      && isSame(request.object, other.request.object) && isSame(request.old, other.request.old)
  }

  // MARK: The review

  /// The fields of a request's description, in kube-apiserver's order, with those of their own parts.
  private static let fields: KeyValuePairs<String, [String]> = [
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

  /// What the webhook is sent: an `AdmissionReview`. Cost: O(objects).
  public var body: Bytes {
    let version = webhook.reviewVersion ?? "v1"
    var text = Bytes(
      #"{"kind":"AdmissionReview","apiVersion":"admission.k8s.io/\#(version)","request":{"uid":"\#(uid)""#
        .utf8)
    let facts = request.request(as: matched)
    for (field, order) in Self.fields {
      guard let value = facts[field], value != "" else { continue }
      text += Bytes(",\"\(field)\":".utf8)
      Self.append(value, order, to: &text)
    }
    text += Bytes(",\"object\":".utf8) + shown(request.object)
    text += Bytes(",\"oldObject\":".utf8) + shown(request.old)
    text += Bytes(",\"dryRun\":\(request.target.options.isDryRun),\"options\":".utf8)
    Self.append(facts["options"] ?? .null, Self.options, to: &text)
    return text + Bytes("}}".utf8)
  }

  /// An object as the webhook sees it.
  func shown(_ object: Value?) -> Bytes {
    guard let object else { return Bytes("null".utf8) }
    return Bytes(ResponseFormat(.json).answer(request.converted(object, to: matched)).dropLast())
  }

  /// Appends a map with its members in an order.
  private static func append(_ value: Value, _ order: [String], to text: inout Bytes) {
    if order.isEmpty {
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
