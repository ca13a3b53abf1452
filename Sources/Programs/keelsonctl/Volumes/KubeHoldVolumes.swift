internal import ArgumentParser
internal import KeelsonKinds
internal import KeelsonKubeadm
internal import KeelsonKubernetesConnection
internal import KeelsonPrimitives
internal import KeelsonSourceClients

struct KubeHoldVolumes: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "hold-volumes",
    abstract: "Makes a kube-apiserver hold the volumes of deleted claims for a grace period.",
    usage: "\(Invocation.kube) hold-volumes [--for <duration> | --off] [options]",
    discussion: """
      Kubernetes erases a volume with the reclaim policy Delete or Recycle a second after its claim \
      is deleted. While the volume is held, undo can bring the claim back with its data.

      The command uses the Kubernetes API, as kubectl does, or on a node of kubeadm its admin.conf. \
      It needs Kubernetes 1.30 or later on a Keelson store, and returns once the change is in force.

      Where Keelson serves the Kubernetes API, the members' --volume-grace-period does this.
      """,
    examples: [
      "\(Invocation.kube) hold-volumes", "\(Invocation.kube) hold-volumes --for 24h",
      "\(Invocation.kube) hold-volumes --off",
    ])

  @Option(
    name: .customLong("for"), valueName: "duration",
    help: "The grace period (default: the current one, or 1h).")
  var period: String?

  @Flag(help: "End the hold. Kubernetes then erases the volumes that are held.")
  var off = false

  @Flag(name: [.customShort("y"), .long], help: "Do not ask.")
  var yes = false

  @OptionGroup var kube: KubeconfigOptions

  func run() async throws {
    if off, period != nil { throw Failure.badArguments("--for and --off exclude each other") }
    let seconds = try period.map(Self.seconds)
    let client = try kube.connectAsAdministrator()
    let hold = VolumeHoldSwitch(client)

    guard off else {
      let inForce = try await hold.turnOn(graceSeconds: seconds)
      return Output.write(
        "Volumes are held for \(Age.text(inForce)) after their claim is deleted.\n")
    }
    try await hold.turnOff {
      if yes { return }
      let held = try await VolumeRelease(in: APISource(client)).held
      if !held.isEmpty { try VolumeRelease.confirm(held) }
    }
    Output.write("Volumes are not held.\n")
  }

  private static func seconds(_ text: String) throws(Failure) -> Int64 {
    guard text.last?.isLetter == true, let seconds = FlagUnit.seconds.count(parsing: text),
      seconds > 0
    else {
      throw .badArguments("--for is \"\(text)\"; a duration such as 30m, 1h or 2d is expected")
    }
    return seconds
  }
}
