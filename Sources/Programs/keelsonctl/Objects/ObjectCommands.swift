internal import ArgumentParser

/// The commands for Kubernetes objects. `keelsonctl kube` and `kubectl keelson` both have exactly these.
enum ObjectCommands {
  static let groups = [
    CommandGroup(
      name: "Manifest",
      subcommands: [
        Validate.self, Diff.self, Apply.self, Rollback.self, ApplySetCommand.self, Export.self,
      ]),
    CommandGroup(
      name: "Object",
      subcommands: [
        KubeGet.self, KubeDescribe.self, KubeDelete.self, KubeHistory.self, KubeUndo.self,
        KubeRecover.self, KubeObserveAuthors.self, KubeExplain.self, KubeResources.self,
      ]),
    CommandGroup(name: "Volume", subcommands: [KubeHoldVolumes.self, KubeReleaseVolume.self]),
    CommandGroup(
      name: "Access review",
      subcommands: [
        KubeCan.self, KubeWhoCan.self, KubeRights.self, KubeCheckAccess.self, KubeSuggestRole.self,
      ]),
    CommandGroup(
      name: "Credential",
      subcommands: [
        KubeUser.self, KubeUsers.self, KubeRevoke.self, KubeRotateTokenKey.self, KubeRotateCA.self,
      ]),
    CommandGroup(
      name: "Stored value", subcommands: [KubeDecode.self, KubeEncode.self, KubeReencrypt.self]),
    CommandGroup(
      name: "Cluster",
      subcommands: [
        StatusCommand.self, Usage.self, UI.self, KubeInitCluster.self, KubePreflight.self,
      ]),
  ]

  static let all = groups.flatMap(\.subcommands)

  /// The commands that work on keys and stored values, which the Kubernetes API does not show.
  static let needingEtcdAPI: Set<String> = [
    "delete", "rotate-token-key", "rotate-ca", "decode", "reencrypt", "init-cluster",
    "preflight",
  ]

  /// The commands that also work without `kube`. The pre-commit hook runs `keelsonctl validate`.
  static let withoutKube: Set<String> = ["status", "validate", "apply"]
}
