internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonPrimitives
internal import KeelsonSerialization

/// A release, by the marks that Helm leaves on its objects in any namespace, and on its own records.
///
/// Source: `pkg/action/validate.go` and `pkg/storage/driver` of Helm 3 and 4.
struct HelmRelease: Hashable {
  private static let recordPrefix = "sh.helm.release.v1."

  let name: ByteString
  let namespace: ByteString

  /// Returns the release that an object is part of, or one of whose revisions it records.
  init?(of object: Value) {
    let annotations = object[path: "metadata", "annotations"] ?? .emptyObject
    let home = object.string("metadata", "namespace")
    if let release = annotations["meta.helm.sh/release-name"]?.string {
      name = release
      namespace = annotations.string("meta.helm.sh/release-namespace", or: home)
      return
    }

    // Helm does not annotate hooks, but charts give them the recommended label.
    if annotations["helm.sh/hook"] != nil, !home.isEmpty,
      let release = object[path: "metadata", "labels", "app.kubernetes.io/instance"]?.string
    {
      name = release
      namespace = home
      return
    }

    let record = object.string("metadata", "name")
    guard record.hasPrefix(Self.recordPrefix) else { return nil }
    let parts = record.dropFirst(Self.recordPrefix.count).split(separator: ".").map(ByteString.init)
    guard let last = parts.last, last.hasPrefix("v"), UInt(ByteString(last.dropFirst())) != nil
    else { return nil }
    name = parts.dropLast().joined(separator: ".")
    namespace = home
  }

  static func isRecord(_ record: StoredRecord) -> Bool {
    ByteString(decoding: record.key).contains("/" + recordPrefix)
  }

  /// Whether `helm uninstall` has marked a record. Like a deletion timestamp, that starts its
  /// deletion, and Helm cannot upgrade the release from then on.
  static func isUninstalling(_ record: StoredRecord) -> Bool {
    isRecord(record) && record.object?.string("metadata", "labels", "status") == "uninstalling"
  }
}
