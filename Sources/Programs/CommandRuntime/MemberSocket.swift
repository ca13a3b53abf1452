internal import Glibc

/// Where a member with the Kubernetes API serves the etcd API by default, and keelsonctl looks for it.
package enum MemberSocket {
  /// Returns an absolute path, because clients in other directories get it as the member's URL.
  package static func path(inDataDirectory directory: String) -> String {
    var names = directory.split(separator: "/")
    if !directory.hasPrefix("/"), let current = unsafe getcwd(nil, 0) {
      defer { unsafe free(current) }
      names = unsafe String(cString: current).split(separator: "/") + names
    }
    return "/" + (names.filter { $0 != "." } + ["etcd.sock"]).joined(separator: "/")
  }
}
