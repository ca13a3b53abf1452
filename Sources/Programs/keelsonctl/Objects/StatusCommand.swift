internal import ArgumentParser
internal import KeelsonClient
internal import KeelsonControllers
internal import KeelsonDiagnosis
internal import KeelsonDocuments
internal import KeelsonEncryption
internal import KeelsonKubeadm
internal import KeelsonObjectSources
internal import KeelsonPrimitives
internal import KeelsonSourceClients

struct StatusCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "status",
    abstract: "Shows whether the cluster is healthy, and what to do about each problem.",
    usage: "\(Invocation.kube) status [options]",
    discussion: """
      It shows the members, their releases, the space, the history, the held volumes, the backups \
      and the certificates. One member asks all others, and needs no leader for that.

      The exit code is 0 if the cluster is healthy, 1 if there is a warning or something could not \
      be checked, and 2 if there is an error or no member responds.
      """,
    examples: ["\(Invocation.kube) status", "\(Invocation.kube) status -o json"])

  @OptionGroup var format: UsageFormat
  @OptionGroup var kube: KubeconfigOptions
  @OptionGroup(title: "Global options") var global: ConnectionOptions

  /// A monitor must not wait for minutes. The member waits three seconds for the others.
  private static let timeout = Duration.seconds(15)

  func run() async throws {
    try format.check()
    var status: ClusterStatus
    if let client = try kube.client(global) {
      let timeout = Plugin.flags?.timeoutSeconds == nil ? Self.timeout : nil
      status = try await .ask(client, timeout: timeout)
      await identifyVolumes(of: &status) { APISource(client) }
    } else {
      let session = try await Session.ofObjects(global, toleratesOutage: true)
      do { status = try await .ask(session.client, session.settings) } catch {
        throw await unfinishedMove() ?? error
      }
      await identifyVolumes(of: &status) {
        try await StoreSource.etcd(EncryptionOptions.parse([]).store(session.client))
      }
    }
    await checkClusterFiles(of: &status)

    if format.output != nil {
      Output.write(status.value.indentedJSON + [UInt8(ascii: "\n")])
    } else {
      Output.write(styled: Bytes(StatusText(status, palette: .standardOutput).text.utf8))
    }

    switch status.health {
    case .healthy: return
    case .warning: throw CheckFailed()
    // Every failure of this command has the exit code 2, and the output has the reason already.
    case .error: throw Failure(.error, "")
    }
  }

  /// During a move, kubeadm's member has no port for clients, but its probe says what it waits for.
  private func unfinishedMove() async -> Failure? {
    guard MemberSettings.kubeadm?.isInPod == false, !MemberSettings.variables.isEmpty else {
      return nil
    }
    let node = KubeadmNode()
    switch try? await node.condition(of: node.store.read()) {
    case .waiting(let reason), .blocked(let reason):
      return Failure(.error, "this node's member does not serve yet: \(reason)")
    default: return nil
    }
  }

  /// Names the held volumes. A user who may not read them learns only their number.
  private func identifyVolumes(
    of status: inout ClusterStatus, in source: () async throws -> any ObjectSource
  ) async {
    guard var volumes = status.volumes, volumes.count > 0 else { return }
    _ = try? await source().list(ObjectSelection(VolumeHolds.volumeType, in: nil)) {
      if let volume = $0.value { volumes.identify(volume) }
    }
    status.volumes = volumes
  }

  /// On a node of the cluster, compares its files with their copy, because its member cannot see them.
  private func checkClusterFiles(of status: inout ClusterStatus) async {
    guard let settings = MemberSettings.kubeadm, !settings.isInPod, MemberSettings.ownTarget != nil,
      let pod = try? KubeadmNode().store.read(), let name = pod[flag: "name"]
    else { return }

    // Flags may have named another cluster.
    if MemberSettings.variables.isEmpty {
      let own = try? await KubeadmNode().withClient(of: pod) {
        try await $0.status().header.cluster
      }
      guard let own, "\(own)" == String(status.value.string("cluster")) else { return }
    }

    let title: String
    do {
      let upload = try FileUpload(on: KubeadmNode(), until: .now + .seconds(5))
      guard let objection = try upload.objection() else { return }
      title = "the copy of the cluster's files is not current: \(objection)"
    } catch {
      title = "the copy of the cluster's files cannot be checked: \(Failure(error).message)"
    }
    status.warn(
      "cluster_files_outdated", title: ByteString(title),
      advice: "A rebuild needs it. On this node, run: keelsonctl kubeadm upload-files",
      on: ByteString(name))
  }
}
