internal import ArgumentParser
internal import KeelsonSerialization

struct Kube: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "kube",
    abstract: "Reads, deletes and recovers Kubernetes objects in the store.",
    discussion: """
      The commands have the same flags as in kubectl. So -w after 'kube' means --watch.
      """,
    examples: ["keelsonctl kube get deployments -A"],
    groupedSubcommands: [
      CommandGroup(
        name: "Object",
        subcommands: [
          KubeGet.self, KubeDescribe.self, KubeDelete.self, KubeHistory.self, KubeUndo.self,
          KubeRecover.self, KubeExplain.self, KubeResources.self,
        ]),
      CommandGroup(
        name: "Access review",
        subcommands: [
          KubeCan.self, KubeWhoCan.self, KubeRights.self, KubeCheckAccess.self,
          KubeSuggestRole.self,
        ]),
      CommandGroup(
        name: "Credential",
        subcommands: [
          KubeUser.self, KubeUsers.self, KubeRevoke.self, KubeRotateTokenKey.self,
          KubeRotateCA.self,
        ]),
      CommandGroup(
        name: "Stored value", subcommands: [KubeDecode.self, KubeEncode.self, KubeReencrypt.self]),
      CommandGroup(name: "Control plane", subcommands: [KubeInitCluster.self, KubePreflight.self]),
    ])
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
