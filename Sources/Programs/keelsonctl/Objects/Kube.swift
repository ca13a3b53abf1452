internal import ArgumentParser
internal import KeelsonSerialization

struct Kube: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "kube",
    abstract: "Applies, reads, recovers and reviews Kubernetes objects.",
    discussion: """
      The commands use the etcd API, unless you give --kubeconfig. 'kubectl keelson' has the same \
      commands, and finds the server as kubectl does.
      """,
    examples: [
      "keelsonctl kube apply -f shop/ --applyset shop --prune",
      "keelsonctl kube get deployments -A",
    ],
    groupedSubcommands: ObjectCommands.groups)
}

/// Runs `body`, and converts a `StoreFailure` to a `Failure`.
func mappingFailure<Result>(
  _ body: () async throws(StoreFailure) -> Result
) async throws(Failure) -> Result {
  do throws(StoreFailure) {
    return try await body()
  } catch {
    throw Failure(.error, error.message)
  }
}
