internal import ArgumentParser
internal import KeelsonSerialization

struct Kube: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "kube",
    abstract: "Applies, reads, recovers and reviews Kubernetes objects.",
    discussion: """
      The commands use the etcd API, unless you give --kubeconfig. 'kubectl keelson' has the same \
      commands, and finds the server as kubectl does.

      Unless a command's help says otherwise, the exit code is 1 if an object is missing or a request \
      fails, 2 if the login or the connection to the Kubernetes API fails, 4 for an unknown output \
      format, 5 if the server cancels a watch, 6 if a file cannot be read or written, and 128 for \
      inconsistent arguments.
      """,
    examples: [
      "keelsonctl kube apply -f shop/ --applyset shop --prune",
      "keelsonctl kube get deployments -A",
    ],
    groupedSubcommands: ObjectCommands.groups)
}
