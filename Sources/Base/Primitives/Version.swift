public enum Version {
  public static let keelson = "0.5.0"
  /// The version of the etcd v3 API that is served, as reported to version probes.
  public static let etcdAPI = "3.7.1"
  /// The etcd cluster version, which is `etcdAPI` with a patch level of 0.
  public static let etcdCluster = "3.7.0"

  /// What users must know about a build for development or tests; nil in a release.
  package static var buildNotice: String? {
    guard PlantedBug.isPossible else { return nil }
    return "This is a quick build, several times slower than a release. "
      + "`make build` makes the fast one."
  }
}
