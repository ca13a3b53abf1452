import Foundation

/// Finds the programs that tests start: ours, and the third-party peers that they are compared with.
public enum Programs {
  private static let variables = ProcessInfo.processInfo.environment

  /// The environment of the programs that tests start. By default, keelsonctl gives up connecting
  /// after two seconds, for which a process on a busy machine can stall. etcdctl needs the flag
  /// instead, because some of its commands fail if a variable is set. Rarer garbage collections
  /// save the peers, which are written in Go, a fifth of their CPU time.
  package static let environment = variables.merging([
    "KEELSONCTL_DIAL_TIMEOUT": "10s", "GOGC": "400", "GOMEMLIMIT": "768MiB",
  ]) { $1 }

  /// The settings of a member whose test uses plain ports on loopback, and backups without a key.
  public static let openMember = [
    "KEELSON_ALLOW_UNAUTHENTICATED_ETCD": "true", "KEELSON_ALLOW_UNENCRYPTED_BACKUPS": "true",
  ]

  /// Whether the peers are installed. If not, the tests that need them are disabled.
  public static let hasPeers = variables["KEELSON_PEERS"] != nil

  /// Why a test that needs peers is disabled.
  public static let peersReason = "there are no peers: install micromamba, and run `make test`"

  /// Whether Kubernetes' own servers are among the peers, in `kubernetes/bin`.
  public static let hasKubernetes = (try? peer("kubernetes/bin/kube-apiserver")) != nil

  /// Why a test that needs Kubernetes' own servers is disabled.
  public static let kubernetesReason =
    "there are no Kubernetes servers: install micromamba, and run `make test`"

  /// The checkout that this file was compiled from.
  public static let packageRoot = URL(filePath: #filePath)
    .deletingLastPathComponent().appending(path: "../../..").standardized.path

  /// A program that was built with the tests. `KEELSON_PROGRAMS` replaces the two shipped ones.
  public static func ours(_ name: String) throws -> String {
    let isReplaceable = ["keelson", "keelsonctl"].contains(name) && !TestHooksTrait.isActive
    let folder = isReplaceable ? variables["KEELSON_PROGRAMS"] : nil
    let program = (folder ?? Bundle.main.bundlePath) + "/" + name
    guard FileManager.default.isExecutableFile(atPath: program) else {
      throw HarnessError("\(program) is missing: run `make test`")
    }
    return program
  }

  /// The folder of the two shipped programs, with the links that make keelsonctl a kubectl plugin.
  public static func folder() throws -> String {
    let folder = URL(filePath: try ours("keelsonctl")).deletingLastPathComponent().path
    for name in ["kubectl-keelson", "kubectl_complete-keelson"] {
      guard symlink("keelsonctl", "\(folder)/\(name)") == 0 || errno == EEXIST else {
        throw HarnessError("\(folder)/\(name) cannot be created")
      }
    }
    return folder
  }

  /// A peer by its path below the peers' folder: `bin/etcd`, `python/bin/python3`.
  public static func peer(_ path: String) throws -> String {
    guard let folder = variables["KEELSON_PEERS"] else { throw HarnessError(peersReason) }
    let program = folder + "/" + path
    guard FileManager.default.isExecutableFile(atPath: program) else {
      throw HarnessError("\(program) is missing: run `make test`, which installs it")
    }
    return program
  }
}

/// A failure of a process that a test started.
public struct HarnessError: Error, CustomStringConvertible {
  /// An actionable message.
  public let description: String

  public init(_ description: String) { self.description = description }
}
