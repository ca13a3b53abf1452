/// The limits of the commands for kubeadm's nodes.
package enum KubeadmLimits {
  /// The time for the kubelet to stop a pod. After that, the manifests are put back.
  package static let podStop = Duration.seconds(90)
  /// The time for the kubelet to stop a member by itself. After that, the kubelet is restarted.
  package static let kubeletReaction = Duration.seconds(20)
  /// The time for a pod to start, or for kube-apiserver to respond. After that, the command fails.
  package static let podStart = Duration.seconds(180)
  /// The time for a member that responds to become ready. After that, the command fails.
  package static let memberStart = Duration.seconds(1_800)
  /// The time for a trial, with the download of its image. After that, the command fails.
  package static let trial = Duration.seconds(900)
  /// How long a trial counts for the other nodes. After that, the next node repeats it.
  package static let trialValidSeconds: Int64 = 3_600
  /// The time for a member's first backup in a new target. After that, `set-up-backups` fails.
  package static let firstBackup = Duration.seconds(600)
  /// The number of entries in an extra volume of the control plane that is copied to the backup
  /// target. Of a larger one, only the files that flags name are copied, with a warning.
  package static let mountedFiles = 1_000
  /// The size of such a volume, with the same effect.
  package static let mountedBytes = 4 * 1024 * 1024
  /// The time for a kube-apiserver to follow `hold-volumes` or `observe-authors`. After that, the command fails.
  package static let admissionChange = Duration.seconds(20)

  static let silentWait = Duration.seconds(30)
  static let peerContact = Duration.seconds(3)
  /// A member takes up to two seconds to ask the others for their progress.
  static let quorumProbeSeconds = 5.0
  static let pollInterval = Duration.milliseconds(250)
}
