internal import ArgumentParser
internal import KeelsonKubeadm

struct KubeadmRestart: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "restart",
    abstract: "Checks this node's keelson.env, and restarts its member with those settings.",
    usage: "keelsonctl kubeadm restart [--force]",
    discussion: """
      The file is in the folder with etcd's certificates. The node's kube-apiserver restarts too. \
      With a backup target, the command also updates the copy of the cluster's files there.

      With several control plane nodes, run it on one after another. With three or more, it \
      refuses while the quorum needs this member.
      """,
    examples: ["keelsonctl kubeadm restart"])

  @Flag(help: "Restart even if the quorum needs the member, and without using the backup target.")
  var force = false

  func run() async throws { try await KubeadmNode().applySettings(isForced: force) }
}
