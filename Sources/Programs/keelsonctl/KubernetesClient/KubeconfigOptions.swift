internal import ArgumentParser
internal import KubernetesConnection

/// The flags that make a command use the Kubernetes API instead of the etcd API.
struct KubeconfigOptions: ParsableArguments {
  @Option(
    parsing: .unconditional,
    help: ArgumentHelp("Use the Kubernetes API, as the user of this file.", valueName: "file"),
    completion: .file())
  var kubeconfig: String?

  @Option(
    parsing: .unconditional,
    help: ArgumentHelp("The kubeconfig's context (default: its current one).", valueName: "name"))
  var context: String?

  /// Returns nil without `--kubeconfig`. `KUBECONFIG` is ignored, or a variable that is meant for
  /// kubectl would send a command with `--endpoints` to another cluster.
  func client() throws(Failure) -> APIClient? {
    guard let kubeconfig else {
      if context != nil { throw .badArguments("--context needs --kubeconfig") }
      return nil
    }
    do { return APIClient(try KubernetesAccess(kubeconfig: kubeconfig, context: context)) } catch {
      throw Failure(error)
    }
  }
}
