internal import KeelsonClient
internal import KeelsonCommandRuntime
internal import KeelsonPrimitives
internal import KeelsonStorage

/// `kubeadm move`: gives a node's static pod Keelson's image. The member then takes etcd's data over.
package struct Move {
  private let node: KubeadmNode
  private let image: EtcdImage

  /// Holds the image that has passed the trial. The last nodes read it from an etcd without a quorum.
  private static let trialKey = "keelson.dev/kubeadm-move"

  package init(on node: KubeadmNode, to image: EtcdImage) throws {
    guard image.isKeelson else {
      throw Failure(
        .badArguments, "\(image) is not Keelson's image, whose tag has the form X-keelson.Y",
        advice: "'keelsonctl kubeadm move-back' returns to etcd.")
    }
    self.node = node
    self.image = image
  }

  /// Runs only the checks.
  package func check() async throws {
    try await tryOnAllNodes(from: node.store.read())
    Output.write("All checks have passed. Nothing was changed.\n")
  }

  /// - Parameter deadNodes: the value for the member's `--takeover-without`.
  package func run(without deadNodes: String?) async throws {
    let lock = try node.lock()
    defer { withExtendedLifetime(lock) {} }
    let current = try node.store.read()
    let directory = try node.dataDirectory(of: current)
    let contents = try DataDirectoryState(at: directory)
    guard contents != .empty else {
      throw Failure(.error, "\(directory) has no data, so there is nothing to move")
    }
    try node.resume()

    var moved = current
    moved.image = image.description
    // A run without the option also corrects a slip in it.
    if deadNodes != current[flag: "takeover-without"], deadNodes != nil || contents == .etcd {
      moved[flag: "takeover-without"] = deadNodes
    }

    let isFirstRun = current.image != moved.image
    // The checks need this node's etcd. Without it, the run only corrects the image.
    let hasEtcdImage = (try? EtcdImage(current.image))?.isKeelson != true
    if hasEtcdImage, contents == .etcd {
      try await prepareCluster(from: current)
      moved[annotation: MoveBack.formerImage] =
        current[annotation: MoveBack.formerImage] ?? current.image
    } else if isFirstRun, await node.serves(current) {
      throw Failure(
        .error, "this node already runs Keelson, with the image \(current.image)",
        advice: "To upgrade it, name the new tag in kubeadm-config, and run 'kubeadm upgrade'.")
    }

    // A member looks only at its start whether an obstacle, such as a full disk, has gone.
    var needsRestart = moved != current
    if !needsRestart, case .blocked = try await node.condition(of: current) {
      needsRestart = true
    }
    let condition =
      needsRestart
      ? try await node.restart { try node.store.stage(moved) } : try await node.awaitStore()
    try await report(condition)
  }

  /// Does what needs the API, which is down when most nodes wait. So only the first node does it.
  private func prepareCluster(from pod: StaticPod) async throws {
    if try await hasBegun(seenFrom: pod) { return }
    try await tryOnAllNodes(from: pod)

    try await AdminAPI(node).changeConfiguration { $0.setImage(image) }
    Output.write("kubeadm-config now names \(image).\n")
    try await node.withClient(of: pod) { etcd in
      let lease = try await etcd.grantLease(seconds: KubeadmLimits.trialValidSeconds).lease
      _ = try await etcd.put(Self.trialKey, image.description, lease: lease)
    }
  }

  /// Whether another node has done the checks.
  private func hasBegun(seenFrom pod: StaticPod) async throws -> Bool {
    var request = RangeRequest(.key(Self.trialKey))
    request.isSerializable = true
    return try await retrying(for: KubeadmLimits.podStop) {
      do {
        let response = try await node.withClient(of: pod) { try await $0.range(request) }
        let tried = response.records.first.map { String(decoding: $0.value, as: UTF8.self) }
        return tried == image.description
      } catch {
        // An etcd that has started without a quorum, as after a reboot, serves only its peers.
        guard try await node.hasKeelsonPeer(ofEtcdIn: pod) else { throw error }
        return true
      }
    }
  }

  /// Makes the next move begin with its checks again.
  static func forgetTrial(on node: KubeadmNode, at pod: StaticPod) async throws {
    _ = try await node.withClient(of: pod) { try await $0.delete(.key(trialKey)) }
  }

  private func tryOnAllNodes(from pod: StaticPod) async throws {
    let api = try AdminAPI(node)
    _ = try await api.configuration()
    let pods = try await api.storePods()
    let members = try await node.withClient(of: pod) { try await $0.members().members }

    var trials: [TaskPod] = []
    for member in members {
      let memberPod = try Self.pod(of: member, among: pods)
      try await requireHealth(of: member, in: memberPod)
      trials.append(try trial(beside: memberPod))
    }
    let names = members.map(\.name).sorted().joined(separator: ", ")
    Output.writeError("Trying the image, the flags and a conversion of the data on \(names)\n")
    try await api.runTrial(trials)
  }

  /// A member outside kubeadm's pods would never move, and the others would wait for it.
  private static func pod(of member: Member, among pods: [StaticPod]) throws -> StaticPod {
    guard !member.isLearner, let pod = pods.first(where: { $0[flag: "name"] == member.name }) else {
      throw Failure(
        .error,
        "the member at \(member.peerURLs.joined(separator: ",")) is no voter in a static pod",
        advice: "Wait until its node has joined. If the node is gone: \(removal(of: member))")
    }
    return pod
  }

  private func requireHealth(of member: Member, in pod: StaticPod) async throws {
    let problems: [String]
    do {
      problems = try await node.withClient(of: pod) { try await $0.status().errors }
    } catch {
      throw Failure(
        .error, "the member \(member.name) does not respond: \(Failure(error).message)",
        advice: .text(
          "If it waits in a move that is old or has another image, run 'keelsonctl kubeadm"
            + " move-back' on its node, and begin again. Otherwise repair that node. If it is gone: "
            + Self.removal(of: member)))
    }
    guard problems.isEmpty else {
      throw Failure(
        .error, "the member \(member.name) reports: \(problems.joined(separator: "; "))")
    }
  }

  private static func removal(of member: Member) -> String {
    "keelsonctl member remove \(member.member)"
  }

  private func trial(beside pod: StaticPod) throws -> TaskPod {
    let tls = try KubeadmNode().clientTLS(of: pod)
    let conversion = [
      "keelsonctl", "kubeadm", "trial", try pod.required("data-dir"), TaskPod.scratch,
      "--endpoints=" + (try pod.required("advertise-client-urls")),
      "--cacert=" + (tls.authorityFile ?? ""), "--cert=" + (tls.certificateFile ?? ""),
      "--key=" + (tls.keyFile ?? ""),
    ]
    return TaskPod(
      member: pod,
      steps: [
        .init(name: "flags", image: image.description, command: pod.command + ["--check-settings"]),
        .init(name: "conversion", image: image.description, command: conversion),
      ])
  }

  /// Shortens a member's wait to names, if the others have only not moved yet.
  static func summary(of wait: String) -> String {
    let names = wait.split(separator: "; and for ").map {
      $0.firstMatch(of: /(\S+) \(\S+\), which still runs etcd/)?.1
    }
    if names.contains(nil) { return wait }
    return "waiting for \(names.compactMap(\.self).joined(separator: ", "))."
  }

  private func report(_ condition: StoreCondition) async throws {
    if case .waiting(let reason) = condition {
      let without = try node.store.read()[flag: "takeover-without"].map { ["--without", $0] } ?? []
      let command = ShellWord.line(
        ["keelsonctl", "kubeadm", "move", "--image", "\(image)"] + without)
      return Output.write(
        """
        This node runs Keelson, which is \(Self.summary(of: reason))
        Next, and without delay, run this on the other control plane nodes:
          \(command)

        """)
    }

    // This also waits for the API, and completes a move that began with an edit of the manifest.
    try await AdminAPI(node).changeConfiguration { $0.setImage(image) }
    try await Self.forgetTrial(on: node, at: node.store.read())
    Output.write(
      """
      The cluster runs on Keelson.
      Next, check it with 'keelsonctl status', and run 'keelsonctl kubeadm set-up-backups'.
      To let the history name the user of each change, run 'keelsonctl kube observe-authors'.

      """)
  }
}
