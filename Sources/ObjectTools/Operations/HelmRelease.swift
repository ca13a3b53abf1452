internal import KeelsonAPIMachinery
internal import KeelsonDependencies
package import KeelsonDocuments
package import KeelsonPrimitives
package import KeelsonSerialization

/// A release, by the marks that Helm leaves on its objects in any namespace, and on its own records.
///
/// Source: `pkg/action/validate.go` and `pkg/storage/driver` of Helm 3 and 4.
package struct HelmRelease: Hashable, Sendable {
  private static let recordPrefix = "sh.helm.release.v1."

  package let name: ByteString
  package let namespace: ByteString

  init(name: ByteString, namespace: ByteString) {
    self.name = name
    self.namespace = namespace
  }

  init?(of write: PastWrite) {
    guard let release = write.new.flatMap(Self.init(of:)) ?? write.old.flatMap(Self.init(of:))
    else { return nil }
    self = release
  }

  /// Returns the release that an object is part of, or one of whose revisions it records.
  package init?(of object: Value) {
    let annotations = object[path: "metadata", "annotations"] ?? .emptyObject
    let home = object.string("metadata", "namespace")
    if let release = annotations["meta.helm.sh/release-name"]?.string {
      self.init(
        name: release, namespace: annotations.string("meta.helm.sh/release-namespace", or: home))
      return
    }

    // Helm does not annotate hooks, but charts give them the recommended label.
    if annotations["helm.sh/hook"] != nil, !home.isEmpty,
      let release = object[path: "metadata", "labels", "app.kubernetes.io/instance"]?.string
    {
      self.init(name: release, namespace: home)
      return
    }

    self.init(record: object.string("metadata", "name"), in: home)
  }

  /// The key tells the release of a record that is encrypted.
  package init?(of record: StoredRecord) {
    guard Self.isRecord(record) else {
      guard let object = StoredValue(record.value).object else { return nil }
      self.init(of: object)
      return
    }
    let parts = ByteString(decoding: record.key).split(separator: "/").suffix(2).map(
      ByteString.init)
    self.init(record: parts[parts.count - 1], in: parts[0])
  }

  private init?(record: ByteString, in home: ByteString) {
    guard record.hasPrefix(Self.recordPrefix) else { return nil }
    let parts = record.dropFirst(Self.recordPrefix.count).split(separator: ".").map(ByteString.init)
    guard let last = parts.last, last.hasPrefix("v"), UInt(ByteString(last.dropFirst())) != nil
    else { return nil }
    name = parts.dropLast().joined(separator: ".")
    namespace = home
  }

  package static func isRecord(_ record: StoredRecord) -> Bool {
    isRecord(key: ByteString(decoding: record.key))
  }

  static func isRecord(key: ByteString) -> Bool { key.contains("/" + recordPrefix) }

  /// Whether `helm uninstall` has marked a record. Like a deletion timestamp, that starts its
  /// deletion, and Helm cannot upgrade the release from then on.
  package static func isUninstalling(_ record: StoredRecord) -> Bool {
    status(of: record) == "uninstalling"
  }

  /// Whether an installation, an upgrade or a rollback has begun, and not ended.
  package static func isPending(_ record: StoredRecord) -> Bool {
    status(of: record)?.hasPrefix("pending-") == true
  }

  private static func status(of record: StoredRecord) -> ByteString? {
    isRecord(record)
      ? StoredValue(record.value).object?.string("metadata", "labels", "status") : nil
  }
}
