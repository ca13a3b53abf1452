/// Where a member with the Kubernetes API serves the etcd API by default, and keelsonctl looks for it.
package enum MemberSocket {
  /// Returns an absolute path, because clients in other directories get it as the member's URL.
  package static func path(inDataDirectory directory: String) -> String {
    let names = directory.absolutePath.split(separator: "/").filter { $0 != "." }
    return "/" + (names + ["etcd.sock"]).joined(separator: "/")
  }
}
