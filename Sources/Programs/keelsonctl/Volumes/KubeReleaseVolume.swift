internal import ArgumentParser
internal import KeelsonAdmission
internal import KeelsonControllers
internal import KeelsonObjectSources
internal import KeelsonPrimitives
internal import KeelsonSourceClients

struct KubeReleaseVolume: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "release-volume",
    abstract: "Ends the grace period of held volumes, so that Kubernetes erases them now.",
    usage: "\(Invocation.kube) release-volume (<name> ... | --all) [options]",
    discussion: """
      A PersistentVolume with the reclaim policy Delete or Recycle is held for a while after its \
      claim is deleted. 'status' lists the held volumes. No undo brings back the data of a volume \
      that was released.

      If one of the named volumes is not held, the command releases none.
      """,
    examples: [
      "\(Invocation.kube) release-volume orders-disk",
      "\(Invocation.kube) release-volume --all --yes    # before you delete a cluster",
    ])

  @Argument(help: ArgumentHelp("The PersistentVolumes.", valueName: "name"))
  var names: [String] = []

  @Flag(help: "All held volumes.")
  var all = false

  @Flag(name: [.customShort("y"), .long], help: "Do not ask.")
  var yes = false

  @OptionGroup var server: ServerOptions
  @OptionGroup(title: "Global options") var global: ConnectionOptions

  func run() async throws {
    guard names.isEmpty == all else {
      throw Failure.badArguments("release-volume command needs either names or --all")
    }
    if let client = try server.client(global) {
      let volumes = try await VolumeRelease(in: APISource(client))
      return try await release(among: volumes) { try await volumes.release($0, through: client) }
    }
    let store = try await KeelsonStore(global, server.encryption.keys(), toWrite: true)
    let volumes = try await VolumeRelease(in: StoreSource.etcd(store))
    try await release(among: volumes) { try await volumes.release($0, in: store) }
  }

  private func release(
    among volumes: VolumeRelease, by write: (VolumeHolds.Hold) async throws -> Void
  )
    async throws
  {
    let chosen = volumes.held.filter { all || names.contains(String($0.volume.name)) }
    for name in names where !chosen.contains(where: { String($0.volume.name) == name }) {
      throw Failure(
        .error, "there is no held volume \"\(name)\", so nothing was released",
        advice: "A volume is held once its claim is gone. 'status' lists the held volumes.")
    }
    if chosen.isEmpty { return Output.write("No volume is held.\n") }

    if !yes { try VolumeRelease.confirm(chosen) }
    for hold in chosen {
      try await write(hold)
      Output.write("\(hold.volume.title) released\n")
    }
  }
}
