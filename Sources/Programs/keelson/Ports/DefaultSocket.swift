internal import Glibc
internal import KeelsonCommandRuntime

/// The socket on which a member with the Kubernetes API serves the etcd API, unless flags name other URLs.
struct DefaultSocket: Sendable {
  let url: ListenURL
  private let path: String

  /// The longest path that SwiftNIO binds, which is less than Linux allows.
  static let pathBytesMax = 103

  init(dataDirectory: String) throws(FlagError) {
    path = MemberSocket.path(inDataDirectory: dataDirectory)
    url = try ListenURL("unix://" + path, flag: "data-dir")
  }

  /// Throws if the path cannot be bound.
  func checkPath() throws(FlagError) {
    if path.utf8.count <= Self.pathBytesMax { return }

    throw FlagError(
      description: "--data-dir is too long for the socket \(path), which can have"
        + " \(Self.pathBytesMax) bytes: use a shorter path, or --listen-client-urls unix://PATH")
  }

  /// Removes the socket that a killed member has left, so that keelsonctl does not choose it.
  func remove() { unsafe unlink(path) }

  /// Lets only the member's user connect, whatever the umask and the directory's mode are.
  func makePrivate() { unsafe chmod(path, 0o600) }
}
