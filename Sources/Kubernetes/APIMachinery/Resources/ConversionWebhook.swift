public import Documents

/// The webhook that brings the objects of a stored definition from one of its versions into another.
///
/// Source: https://kubernetes.io/docs/tasks/extend-kubernetes/custom-resources/custom-resource-definition-versioning.
public struct ConversionWebhook: Hashable, Sendable {
  /// Where it is: a `clientConfig`.
  public let client: Value
  /// The versions of reviews that it takes, the one that it wants most first.
  public let reviewVersions: [String]
  /// Another one for each change of the definition, whose fields conversions go by as well.
  public let revision: String

  /// Reads a definition of either form; nil if its versions have the same fields.
  init?(crd: Value) {
    let conversion = crd[path: "spec", "conversion"]
    guard conversion?["strategy"] == "Webhook" else { return nil }
    let webhook = conversion?["webhook"]
    client = webhook?["clientConfig"] ?? conversion?["webhookClientConfig"] ?? .emptyObject
    let versions =
      webhook?["conversionReviewVersions"] ?? conversion?["conversionReviewVersions"]
    reviewVersions = (versions?.elements ?? []).compactMap(\.text)
    let metadata = crd["metadata"]
    revision =
      "\(metadata?["uid"]?.text ?? "")/\(metadata?["generation"]?.integerValue ?? 0)"
  }
}
