public import KeelsonAPIMachinery
public import KeelsonDocuments
internal import KeelsonKinds
public import KeelsonPrimitives
internal import KeelsonSerialization

/// The validated result of a call to a conversion webhook.
public struct ConversionReply: Sendable {
  /// The failure types, named as in kube-apiserver's metrics.
  public enum Failure: ByteString, Sendable {
    /// The call failed, or its response could not be parsed.
    case call = "conversion_webhook_call_failure"
    /// The review is malformed or reports a failure.
    case response = "conversion_webhook_malformed_response_failure"
    /// The response has the wrong number of objects.
    case count = "conversion_webhook_partial_response_failure"
    /// A converted object is invalid, or is not the object that was sent.
    case object = "conversion_webhook_invalid_converted_object_failure"
  }

  private struct Problem: Error {
    var failure: Failure
    var message: ByteString

    init(_ failure: Failure, _ message: ByteString) {
      self.failure = failure
      self.message = message
    }
  }

  let call: ConversionCall
  /// The converted objects in the order of the request, or the error for the client.
  public let objects: Result<[Value], APIError>
  /// The type of the failure; nil if the conversion succeeded.
  public let failure: Failure?

  /// Parses and validates a webhook's response. Cost: O(response size).
  public init(_ reply: WebhookResponse, to call: ConversionCall) {
    self.call = call
    do throws(Problem) {
      objects = .success(try Self.objects(in: reply, to: call))
      failure = nil
    } catch {
      let kind = "\(call.objects[0].string("apiVersion")), Kind=\(call.objects[0].string("kind"))"
      objects = .failure(.unknown("conversion webhook for \(kind) \(error.message)"))
      failure = error.failure
    }
  }

  // MARK: The review

  private static func objects(
    in reply: WebhookResponse, to call: ConversionCall
  ) throws(Problem) -> [Value] {
    let review: Value
    do throws(WebhookFailure) { review = try reply.document(orFailing: "") } catch {
      throw Problem(.call, "failed: \(error.message)")
    }
    if let errorMessage = errorMessage(about: review, to: call) {
      throw Problem(.response, "failed: \(errorMessage)")
    }
    let converted = review.list("response", "convertedObjects")
    if converted.count != call.objects.count {
      throw Problem(
        .count, "returned \(converted.count) objects, expected \(call.objects.count)")
    }
    var objects: [Value] = []
    objects.reserveCapacity(converted.count)
    for (index, object) in converted.enumerated() {
      objects.append(try completed(object, index, call))
    }
    return objects
  }

  /// Returns why a review is malformed or failed; nil if it reports success.
  private static func errorMessage(about review: Value, to call: ConversionCall) -> ByteString? {
    // For compatibility, the kind and UID of v1beta1 responses are not checked.
    let isChecked = call.reviewVersion == "v1"
    let version = review.string("apiVersion")
    if isChecked, version != "apiextensions.k8s.io/v1" || review["kind"] != "ConversionReview" {
      return "expected webhook response of apiextensions.k8s.io/v1, Kind=ConversionReview, got "
        + "\(version.contains("/") ? "" : "/")\(version), Kind=\(review.string("kind"))"
    }
    guard let response = review["response"], response != .null else {
      return "no response provided"
    }
    let uid = response.string("uid")
    if isChecked, uid != call.uid {
      return "expected response.uid=\"\(call.uid)\", got \(GoText.quoted(uid))"
    }
    let status = response.string("result", "status")
    if status == "Success" { return nil }
    let message = response.string("result", "message")
    return message.isEmpty ? "response.result.status was '\(status)', not 'Success'" : message
  }

  // MARK: Objects

  /// Validates and prunes a converted object. Of the metadata, a webhook may change only labels and annotations.
  private static func completed(
    _ converted: Value, _ index: Int, _ call: ConversionCall
  ) throws(Problem) -> Value {
    let original = call.objects[index]
    let isOnly = call.objects.count == 1
    func invalid(_ errorMessage: ByteString) -> Problem {
      Problem(
        .object,
        isOnly
          ? "returned invalid object: \(errorMessage)"
          : "returned invalid converted object at index \(index): \(errorMessage)")
    }
    for (field, title, wanted) in [
      ("apiVersion", "groupVersion", call.apiVersion), ("kind", "kind", original.string("kind")),
    ] where converted.string(field) != wanted {
      throw Problem(
        .object,
        "returned invalid \(isOnly ? "" : "converted ")object at index \(index): invalid \(title) "
          + "(expected \(wanted), received \(converted.string(field)))")
    }
    for (field, title) in [("name", "name"), ("namespace", "namespace"), ("uid", "UID")] {
      let (sent, received) = (
        original.string("metadata", field), converted.string("metadata", field)
      )
      if sent != received { throw invalid("must have the same \(title): \(sent) != \(received)") }
    }
    let metadata = try self.metadata(of: converted, original, call) {
      let place = isOnly ? "" : " in object at index \(index)"
      return Problem(.object, "returned invalid metadata\(place): \($0)")
    }
    guard let schema = call.schema else { return converted.with("metadata", metadata) }
    // Prunes unknown fields, as for any other object, and the redundant nulls that webhooks written in Go send.
    var reader = FieldReader()
    do throws(FieldReader.Failure) {
      return try reader.read(OrderedValue(converted.with("metadata", nil)), as: schema)
        .inResponseForm(schema).with("metadata", metadata)
    } catch { throw invalid(error.message) }
  }

  /// Returns the original metadata with the converted object's labels and annotations.
  private static func metadata(
    of converted: Value, _ original: Value, _ call: ConversionCall, invalid: (ByteString) -> Problem
  ) throws(Problem) -> Value {
    guard let written = converted["metadata"] else {
      throw invalid("missing metadata in converted object")
    }
    guard let received = written.object else {
      throw invalid("invalid metadata of type \(GoText.type(of: written)) in converted object")
    }
    var changed: Set<ByteString> = []
    var metadata = original["metadata"]?.object ?? Value.Object()
    for field in ["labels", "annotations"] {
      var value = received[field] == .null ? nil : received[field]
      if let value, value.object == nil {
        throw invalid(
          "invalid metadata.\(field) of type \(GoText.type(of: value)) in converted object"
        )
      }
      for member in value?.object?.members ?? [] where member.value.string == nil {
        throw invalid(
          "metadata.\(field)[\(member.name)] must be a string, but is "
            + "\(GoText.type(of: member.value)) in converted object")
      }
      if value == .emptyObject { value = nil }
      if value != metadata[field] { changed.insert("metadata.\(field)") }
      metadata[field] = value
    }
    if !changed.isEmpty, let schema = call.schema {
      let errors = ObjectRules.errors(
        in: .object(["metadata": .object(metadata)]), replacing: nil, call.type, schema
      ).filter { changed.contains($0.field) }.map(\.description)
      if let first = errors.first {
        throw invalid(errors.count == 1 ? first : "[\(errors.joined(separator: ", "))]")
      }
    }
    return .object(metadata)
  }
}
