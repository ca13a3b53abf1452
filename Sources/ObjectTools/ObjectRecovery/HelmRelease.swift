internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonPrimitives
internal import KeelsonSerialization

/// The marks that Helm leaves on the objects of a release, and on its own records of it.
///
/// Source: `pkg/action/validate.go` and `pkg/storage/driver` of Helm 3 and 4.
enum HelmRelease {
  private static let recordPrefix = "sh.helm.release.v1."

  static func namespace(of object: Value) -> ByteString? {
    object[path: "metadata", "annotations", "meta.helm.sh/release-namespace"]?.string
  }

  /// Whether an object is part of a release, or is the record of one of its revisions.
  static func includes(_ object: Value, in release: ByteString) -> Bool {
    if object.string("metadata", "annotations", "meta.helm.sh/release-name") == release {
      return true
    }
    let prefix = recordPrefix + release + ".v"
    let name = object.string("metadata", "name")
    return name.hasPrefix(prefix) && UInt(ByteString(name.dropFirst(prefix.count))) != nil
  }

  /// Whether `helm uninstall` has marked a record. Like a deletion timestamp, that starts its
  /// deletion, and Helm cannot upgrade the release from then on.
  static func isUninstalling(_ record: StoredRecord) -> Bool {
    guard ByteString(decoding: record.key).contains("/" + recordPrefix) else { return false }
    return record.object?.string("metadata", "labels", "status") == "uninstalling"
  }
}
