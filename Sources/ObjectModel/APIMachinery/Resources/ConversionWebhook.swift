public import KeelsonDocuments
public import KeelsonPrimitives

/// The webhook that converts custom resources between the versions of their CRD.
///
/// Source: https://kubernetes.io/docs/tasks/extend-kubernetes/custom-resources/custom-resource-definition-versioning.
public struct ConversionWebhook: Hashable, Sendable {
  /// The webhook's `clientConfig`.
  public let client: Value
  /// The supported versions of `ConversionReview`, in order of preference.
  public let reviewVersions: [ByteString]

  /// Reads a v1 or v1beta1 CRD; nil unless its conversion strategy is `Webhook`.
  init?(crd: Value) {
    let conversion = crd[path: "spec", "conversion"]
    guard conversion?["strategy"] == "Webhook" else { return nil }
    let webhook = conversion?["webhook"]
    client = webhook?["clientConfig"] ?? conversion?["webhookClientConfig"] ?? .emptyObject
    let versions =
      webhook?["conversionReviewVersions"] ?? conversion?["conversionReviewVersions"]
    reviewVersions = (versions?.elements ?? []).compactMap(\.string)
  }
}
