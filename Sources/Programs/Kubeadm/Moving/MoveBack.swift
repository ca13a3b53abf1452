internal import KeelsonClient
internal import KeelsonCommandRuntime
internal import KeelsonPrimitives
internal import KeelsonStorage

/// `kubeadm move-back`: gives a node's static pod etcd's image, and etcd the current data.
///
/// One node removes the other members, so that only its directory can have acknowledged writes, and
/// converts that. On the other nodes, etcd joins it.
package struct MoveBack {
  let node: KubeadmNode
  private let chosenImage: EtcdImage?

  /// The annotation with the image before the move. `kubeadm upgrade` drops it, as it gets outdated.
  static let formerImage: ByteString = "keelson.dev/etcd-image"
  /// Names the node that converts the data, in case the command runs on several at once.
  private static let claimKey = "keelson.dev/kubeadm-move-back"

  package init(on node: KubeadmNode, to image: EtcdImage?) {
    self.node = node
    chosenImage = image
  }

  package func run() async throws {
    let lock = try node.lock()
    defer { withExtendedLifetime(lock) {} }
    let current = try node.store.read()
    guard current[flag: "wal-dir"] == nil else {
      throw Failure(.error, "this command cannot move a member with --wal-dir")
    }
    let export = try EtcdExport(on: node, of: current)
    try export.finishInterrupted()

    let contents = try DataDirectoryState(at: export.dataDirectory)
    if contents != .empty { try node.resume() }
    let image = try await etcdImage(for: current)
    let pod = Self.podForEtcd(current, image: image)

    if contents == .etcd {
      try await startEtcd(pod, inPlaceOf: current)
    } else if let others = try await etcdToJoin(from: current) {
      try await join(others, as: pod)
    } else {
      try await convert(with: export, from: current, to: pod)
    }
    try await finish(pod, image: image)
  }

  // MARK: The manifests

  /// Whether a flag of the member is one that etcd does not know.
  static func isKeelsonFlag(_ name: String, _ value: String) -> Bool {
    name == "takeover-without" || (name == "auto-compaction-mode" && value == "adaptive")
  }

  static func podForEtcd(_ keelson: StaticPod, image: EtcdImage) -> StaticPod {
    var pod = keelson
    pod.image = image.description
    if pod[annotation: formerImage] != nil { pod[annotation: formerImage] = nil }
    for name in ["takeover-without", "auto-compaction-mode"] {
      if let value = pod[flag: name], isKeelsonFlag(name, value) { pod[flag: name] = nil }
    }
    return pod
  }

  /// Whether a flag of kube-apiserver would leave an etcd without any compaction.
  static func stopsCompaction(_ name: String, _ value: String, of etcd: StaticPod) -> Bool {
    let isZero = value.contains("0") && !value.contains { "123456789".contains($0) }
    return name == "etcd-compaction-interval" && isZero
      && etcd[flag: "auto-compaction-retention"] == nil
  }

  static func revert(
    _ configuration: inout ClusterConfiguration, for etcd: StaticPod, pinning image: EtcdImage?
  ) {
    configuration.setImage(image)
    configuration.removeFlags(of: ["etcd", "local"], where: isKeelsonFlag)
    configuration.removeFlags(of: ["apiServer"]) { stopsCompaction($0, $1, of: etcd) }
  }

  func stage(_ pod: StaticPod) throws {
    try node.store.stage(pod)

    var apiServer = try node.apiServer.read()
    let name = "etcd-compaction-interval"
    guard let value = apiServer[flag: name], Self.stopsCompaction(name, value, of: pod) else {
      return
    }
    apiServer[flag: name] = nil
    try node.apiServer.stage(apiServer)
  }

  private func etcdImage(for pod: StaticPod) async throws -> EtcdImage {
    if let chosenImage {
      guard !chosenImage.isKeelson else {
        throw Failure.badArguments("\(chosenImage) is Keelson's image: name one of etcd")
      }
      return chosenImage
    }
    if let former = pod[annotation: Self.formerImage].flatMap({ try? EtcdImage($0) }) {
      return former
    }

    // After a rollback by kubeadm, the manifest is etcd's again, and the API is down.
    let own = try? EtcdImage(pod.image)
    if let own, !own.isKeelson, await program(in: pod) != .keelson { return own }
    do {
      let api = try AdminAPI(node)
      return try await retrying(for: KubeadmLimits.podStop, api.configuration).defaultImage()
    } catch {
      throw Failure(
        .error, "cannot find out which image of etcd to use: \(Failure(error).message)",
        advice: "Name it with --image. 'kubeadm config images list' prints the default.")
    }
  }

  // MARK: Which way

  private enum Program { case etcd, keelson }

  /// Returns what serves in a pod; nil if nothing does.
  private func program(in pod: StaticPod) async -> Program? {
    guard await node.serves(pod) else { return nil }
    do {
      _ = try await node.withClient(of: pod) { try await $0.timeline() }
      return .keelson
    } catch {
      return (error as? KeelsonError)?.code == .unimplemented ? .etcd : nil
    }
  }

  /// Returns the members to which the cluster has gone back; nil if this node converts the data.
  private func etcdToJoin(from pod: StaticPod) async throws -> [StaticPod]? {
    let name = try pod.required("name")
    return try await retrying(for: KubeadmLimits.podStart) {
      if await program(in: pod) == .keelson {
        let claimant = try await claim(for: name, at: pod)
        if claimant == name { return nil }
        throw Failure(.error, "\(claimant) has begun to move back: finish that first")
      }
      if try EtcdExport(on: node, of: pod).isOfStoppedSoleMember() { return nil }

      // The cluster's endpoint may lead only to this node, so the API comes second.
      var others = try await thoseWithEtcd(among: knownPeers(of: pod))
      if others.isEmpty, let pods = try? await AdminAPI(node).storePods() {
        others = await thoseWithEtcd(among: pods.filter { $0[flag: "name"] != name })
      }
      guard !others.isEmpty else {
        throw Failure(
          .error, "this node's member does not serve, and no other node runs etcd",
          advice: .text(
            "Begin the way back on a node whose member serves. If a move was interrupted, finish it"
              + " first, with 'keelsonctl kubeadm move'."))
      }
      return others
    }
  }

  /// Returns a pod with the client URL of each other member that this node knows of.
  func knownPeers(of pod: StaticPod) throws -> [StaticPod] {
    try pod.peers(in: node.knownVoters(of: pod)).map { peer in
      var other = pod
      other[flag: "advertise-client-urls"] = try pod.clientURL(on: peer.host)
      return other
    }
  }

  private func thoseWithEtcd(among pods: [StaticPod]) async -> [StaticPod] {
    var found: [StaticPod] = []
    for pod in pods where await program(in: pod) == .etcd {
      found.append(pod)
    }
    return found
  }

  /// Returns the node that has claimed the conversion first.
  private func claim(for name: String, at pod: StaticPod) async throws -> String {
    try await node.withClient(of: pod) { store in
      let lease = try await store.grantLease(seconds: KubeadmLimits.trial.components.seconds).lease
      let put = StoreOperation.put(PutRequest(Self.claimKey, name, lease: lease))
      _ = try await store.commit(Transaction().when(.version(Self.claimKey, .equal, 0)).then(put))
      return String(decoding: try await store.get(Self.claimKey)?.value ?? [], as: UTF8.self)
    }
  }

  func releaseClaim(at pod: StaticPod) async throws {
    _ = try await node.withClient(of: pod) { try await $0.delete(.key(Self.claimKey)) }
  }

  // MARK: The end

  /// Ends a move whose member still waits with etcd's files.
  private func startEtcd(_ pod: StaticPod, inPlaceOf current: StaticPod) async throws {
    guard pod != current else { return }
    let directory = try node.dataDirectory(of: pod)
    try await node.restart {
      guard try DataDirectoryState(at: directory) == .etcd else {
        throw Failure(.error, "the member has just taken the data over: run this again")
      }
      try stage(pod)
    } until: {
      $0 != .silent
    }
  }

  private func finish(_ pod: StaticPod, image: EtcdImage) async throws {
    do {
      try await promoteLearner(pod)
      try await Move.forgetTrial(on: node, at: pod)
      try await releaseClaim(at: pod)
    } catch {
      throw Failure(
        .error, "this node runs etcd, but that does not serve: \(Failure(error).message)",
        advice: "Run this on the other nodes that wait, and then here again.")
    }

    let api = try AdminAPI(node)
    // kubeadm only upgrades an etcd whose tag it chooses.
    let stored: ClusterConfiguration
    do { stored = try await retrying(for: KubeadmLimits.podStart, api.configuration) } catch {
      throw Failure(
        .error, "this node runs etcd, but kubeadm-config is unchanged: \(Failure(error).message)",
        advice:
          "If the cluster's endpoint leads to another node, run this there. Else run it again.")
    }
    let isDefault = try stored.defaultImage().repository == image.repository
    try await api.changeConfiguration {
      Self.revert(&$0, for: pod, pinning: isDefault ? nil : image)
    }
    Output.write("This node runs \(image), and kubeadm-config no longer names Keelson.\n")
    // No leader would release the volumes, and the policy's binding would take minutes to expire.
    if try await retrying(for: KubeadmLimits.podStart, VolumeHoldSwitch(api.client).remove) {
      Output.write("Volumes are no longer held after their claim is deleted.\n")
    }
    if try await retrying(for: KubeadmLimits.podStart, AuthorWebhookSwitch(api.client).remove) {
      Output.write("The webhook that observed authors is removed.\n")
    }

    var remaining: [String] = []
    for other in try await api.storePods() where await program(in: other) != .etcd {
      remaining.append(try other.required("name"))
    }
    guard !remaining.isEmpty else { return Output.write("The cluster runs on etcd.\n") }
    let command = ShellWord.line(["keelsonctl", "kubeadm", "move-back", "--image", "\(image)"])
    Output.write("Next, run this on \(remaining.joined(separator: ", ")):\n  \(command)\n")
  }
}
