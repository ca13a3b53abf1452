public enum Version {
  public static let keelson = "0.2.0"
  /// The version of the etcd v3 API that is served, as reported to version probes.
  public static let etcdAPI = "3.7.1"
  /// The etcd cluster version, which is `etcdAPI` with a patch level of 0.
  public static let etcdCluster = "3.7.0"
}
