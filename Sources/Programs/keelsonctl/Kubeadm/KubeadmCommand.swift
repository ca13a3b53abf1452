internal import ArgumentParser

struct KubeadmCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "kubeadm",
    abstract: "Runs Keelson in place of etcd in a kubeadm cluster.",
    discussion: "Run these commands as root, on a control plane node.",
    examples: ["keelsonctl kubeadm move --image registry.example.com/keelson/etcd:TAG"],
    subcommands: [
      KubeadmMove.self,
      KubeadmMoveBack.self,
      KubeadmRestart.self,
      KubeadmSetUpBackups.self,
      KubeadmUploadFiles.self,
      KubeadmDownloadFiles.self,
      KubeadmRestore.self,
      KubeadmRejoin.self,
      KubeadmTrial.self,
    ])
}
