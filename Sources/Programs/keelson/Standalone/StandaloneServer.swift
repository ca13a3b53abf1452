internal import KeelsonAPIMachinery
internal import KeelsonKubernetesAPI
internal import KeelsonLinuxEnvironment
internal import KeelsonPrimitives
internal import Logging

/// What differs when the program runs under the name `kube-apiserver`.
struct StandaloneSettings: Sendable {
  /// Whether the `kubernetes` Service gets endpoints.
  var hasEndpoints: Bool
  var etcd: UnusedEtcd?
}

/// The entry point under the name `kube-apiserver`: one member with a temporary store, and only the Kubernetes API.
enum StandaloneServer {
  static func main(until signals: StopSignals) {
    do throws(FlagError) {
      let line = try APIServerCommandLine(Array(CommandLine.arguments.dropFirst()))
      if line.wantsHelp { return print(APIServerCommandLine.help, terminator: "") }
      if line.wantsVersion { return print("Kubernetes v\(Schema.release)+keelson") }
      Keelson.prepareDescriptors()
      Task { KubernetesAPI.warmUp() }
      // Other variables are meant for a member, or for the etcd beside this process.
      let environment = Subprocess.environment.filter {
        ["KEELSON_KUBE_CONTROLLERS", "KEELSON_LOG_LEVEL"].contains($0.key)
      }
      let directory = try TemporaryStore.create(in: Subprocess.environment["TMPDIR"])
      let values = try FlagValues(
        line.memberArguments(dataDirectory: directory), environment: environment)
      let settings = try line.settings(values)
      let logger = try LogSetup.logger(values)
      logger.warning(
        "this is Keelson for tests: it does not use --etcd-servers, and its data is deleted when it stops",
        metadata: ["data-dir": "\(directory)"])
      for (flag, reason) in line.notices.map({ ("--\($0.flag)", $0.reason) }) + values.notices {
        logger.info(
          "this flag has no effect", metadata: ["flag": "\(flag)", "reason": "\(reason)"])
      }
      Keelson.serve(settings, logger, until: signals)
    } catch { fail("kube-apiserver (Keelson): \(error)", code: 2) }
  }
}
