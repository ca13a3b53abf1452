internal import Glibc
internal import KeelsonHTTPTransport

/// Detects changes to certificate files, so that renewed certificates are reloaded without a restart.
struct TLSFileTimes: Sendable {
  private let paths: [String]

  init(_ paths: [String]) { self.paths = paths }

  init(_ tls: TLSConfiguration?) { self.init(tls?.files ?? []) }

  var generation: Int {
    var hash = 0
    for path in paths {
      var information = stat()
      if unsafe stat(path, &information) == 0 {
        hash =
          hash &* 31 &+ information.st_mtim.tv_sec &* 1_000_003
          &+ information.st_mtim.tv_nsec &+ Int(information.st_ino)
      }
    }
    return hash
  }
}
