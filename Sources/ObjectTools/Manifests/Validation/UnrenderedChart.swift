package import KeelsonDocuments
package import KeelsonPrimitives

/// A HelmRelease or an Application, whose chart adds objects that are in no manifest.
package struct UnrenderedChart: Sendable {
  package let kind: ByteString
  package let title: ByteString
  /// The namespace of the release.
  package let namespace: ByteString

  /// Returns nil if the object installs no chart.
  /// - Parameter hasChartFolder: whether it is an Application whose path leads to a chart.
  package init?(_ object: Value, hasChartFolder: Bool = false) {
    let apiVersion = object.string("apiVersion")
    let home = object.string("metadata", "namespace")
    kind = object.string("kind")
    title = "\(kind) \(home.isEmpty ? "" : home + "/")\(object.string("metadata", "name"))"

    if kind == "HelmRelease", apiVersion.hasPrefix("helm.toolkit.fluxcd.io/") {
      namespace = object.string("spec", "targetNamespace", or: home)
      return
    }
    let sources = object.list("spec", "sources") + [object[path: "spec", "source"] ?? .null]
    guard kind == "Application", apiVersion.hasPrefix("argoproj.io/"),
      hasChartFolder || sources.contains(where: { $0["chart"] != nil || $0["helm"] != nil })
    else { return nil }
    namespace = object.string("spec", "destination", "namespace")
  }
}
