internal import KeelsonArchive
internal import KeelsonClient
internal import KeelsonCommandRuntime
internal import KeelsonEnvironment
internal import KeelsonPrimitives
internal import KeelsonS3
internal import KeelsonStorage

/// `kubeadm set-up-backups`: gives a node's member a backup target.
package struct BackupSetup {
  private let node: KubeadmNode
  private let access: TargetAccess

  package init(on node: KubeadmNode, _ access: TargetAccess) {
    self.node = node
    self.access = access
  }

  package func run() async throws {
    let lock = try node.lock()
    defer { withExtendedLifetime(lock) {} }
    let pod = try node.keelsonPod()
    try Self.requireNoOverride(in: pod)

    var settings = try BackupSettings(in: pod.settingsFolder(), on: node)
    let isFirst = settings.target == nil
    let edited = settings.text
    try access.apply(to: &settings)
    guard let target = settings.target else {
      throw Failure.usage("kubeadm set-up-backups needs a target, because this node has none yet")
    }
    try TargetAccess.requireVisible(target) { pod.hostPath(of: $0) == $0 }
    if isFirst { try await requireSameAsOthers(target, of: pod) }
    if settings.text == edited { try await node.trySettings(of: pod) }

    let timeline = try? await node.archivedTimeline(of: pod)
    let hasNewKey = try complete(&settings, ofStoreIn: timeline)
    let archive = try settings.openArchive()
    try FileUpload(node.clusterFiles(with: settings), of: pod, to: archive).run()
    try settings.save()
    Output.write("The settings are in \(settings.path).\n")
    if hasNewKey {
      Output.write(
        "Keep \(settings.folder)/backup.key outside the cluster: no backup can be read without it.\n"
      )
    }

    try await node.requireSafeToStop(pod)
    try await node.restart {}

    let others = await targetsOfOthers(of: pod).filter { !Self.isSame($0.target, target) }
    // Only the leader backs up, and one with another target has no reason to hand over.
    if let other = others.first(where: { $0.target != nil }) {
      Output.write("While \(other.name) leads, the backups still go to its own target.\n")
    } else {
      try await awaitBackup(in: archive, of: pod)
    }
    if !others.isEmpty { suggest(target, on: others.map(\.name)) }
  }

  /// The file has no effect beside these.
  private static func requireNoOverride(in pod: StaticPod) throws {
    let names = ["BACKUP_TARGET", "BACKUP_KEY_FILE", "CONFIG_FILE"].flatMap {
      ["KEELSON_" + $0, "ETCD_" + $0]
    }
    let found = pod.variables.keys.filter { names.contains($0) || $0.hasPrefix("AWS_") }
    guard let name = found.min() else { return }
    throw Failure(
      .error, "the static pod sets \(name), as a variable or a flag, which would win over the file",
      advice: "Remove it from etcd.yaml, and from kubeadm-config, which every node can read.")
  }

  /// Checks the target, and then adds the key and what the other nodes have set.
  /// - Returns: whether the key is new.
  private func complete(_ settings: inout BackupSettings, ofStoreIn timeline: TimelineID?) throws
    -> Bool
  {
    // An earlier attempt may have created the key.
    let hadKey = settings.variables[BackupSettings.keyFile]?.isEmpty == false
    if !hadKey, node.contents(of: settings.folder + "/backup.key") != nil {
      try settings.useOwnKey()
    }

    let archive = try settings.openArchive()
    let catalogs = try archive.catalogs(.near(.latest))
    let newest = try archive.clusterFileCopies().last
    for keyID in [catalogs.last?.keyID, newest?.keyID].compactMap(\.self)
    where !archive.keys.canContinue(after: keyID) {
      throw Failure(
        .error, archive.keys.mismatch(with: keyID, of: "\(archive.target)").description,
        advice: .text(
          "Copy backup.key from a node that has it, and name it with --backup-key-file."
            + " For the backups of another cluster, choose another prefix."))
    }

    // A copy that cannot be read is about to be replaced.
    if let copy = newest.flatMap({ try? archive.clusterFiles(of: $0) }) {
      guard
        !copy.isOfOtherCluster(than: node) || catalogs.contains(where: { $0.timeline == timeline })
      else {
        throw Failure(
          .error, "\(archive.target) has the backups of a cluster with another CA",
          advice: "Choose another prefix. 'keelsonctl kubeadm restore' rebuilds that cluster.")
      }
      // A leader with a shorter retention would delete what the others keep.
      if node.contents(of: settings.path) == nil { settings.inherit(from: copy) }
    }
    try archive.checkWriting()

    try settings.adoptFiles()
    let isNamed = settings.variables[BackupSettings.keyFile]?.isEmpty == false
    if !isNamed { try settings.useOwnKey() }
    return !hadKey
  }

  /// Returns the other members that respond, with their targets; nil for a member without one.
  private func targetsOfOthers(of pod: StaticPod) async -> [(name: String, target: String?)] {
    guard let list = try? await node.withClient(of: pod, { try await $0.members() }) else {
      return []
    }
    var found: [(name: String, target: String?)] = []
    for other in list.members where other.member != list.header.member {
      do {
        let url = try await node.withClient(of: pod, at: other.clientURLs) {
          try await $0.backupTarget()
        }
        found.append((other.name, url.flatMap { $0.hasSuffix("/local-archive") ? nil : $0 }))
      } catch {
        Output.writeError("warning: cannot ask the member \(other.name) for its backup target\n")
      }
    }
    return found
  }

  /// A slip in the URL would split the backups between two places, by who leads.
  private func requireSameAsOthers(_ target: String, of pod: StaticPod) async throws {
    let others = await targetsOfOthers(of: pod).filter { $0.target != nil }
    guard let first = others.first, !others.contains(where: { Self.isSame($0.target, target) })
    else { return }
    throw Failure(
      .badArguments, "the member \(first.name) has another backup target: \(first.target ?? "")",
      advice: "Give all nodes the same target.")
  }

  private static func isSame(_ one: String?, _ other: String) -> Bool {
    func place(_ url: String) -> [Substring] { url.prefix { $0 != "?" }.split(separator: "/") }
    return one.map(place) == place(other)
  }

  private func awaitBackup(in archive: Archive, of pod: StaticPod) async throws {
    let revision = try await retrying(for: KubeadmLimits.podStart) {
      try await node.withClient(of: pod) { try await $0.status().header.revision }
    }
    try await retrying(for: KubeadmLimits.firstBackup) {
      let catalog = try await node.archivedTimeline(of: pod).map(archive.recentCatalog)
      guard let end = catalog?.ranges.last?.end.revision, end >= revision else {
        throw Failure(
          .error, "the target has no current backup of the store yet",
          advice: "'keelsonctl status' and the leader's log say why.")
      }
    }
    Output.write("The store is backed up to \(archive.target).\n")
  }

  private func suggest(_ target: String, on names: [String]) {
    let credentials =
      access.credentialsFile == nil ? [] : ["--credentials-file", "aws-credentials"]
    let command =
      ["keelsonctl", "kubeadm", "set-up-backups", target, "--backup-key-file", "backup.key"]
      + credentials
    Output.write(
      """
      Next, copy the key and the credentials to \(names.sorted().joined(separator: ", ")), and run there:
        \(ShellWord.line(command))

      """)
  }
}

extension BackupSettings {
  /// Adds the shared settings of a copy that these lack.
  mutating func inherit(from copy: ClusterFiles) {
    let shared = String(decoding: copy.files[path]?.content ?? [], as: UTF8.self)
    for (name, value) in EnvironmentFile.variables(in: shared).sorted(by: <)
    where variables[name] == nil {
      set(name, to: value)
    }
  }
}

extension KubeadmNode {
  /// Reads the store's manifest, and throws if it runs etcd itself.
  func keelsonPod() throws -> StaticPod {
    let pod = try store.read()
    let hasKeelsonImage = (try? EtcdImage(pod.image))?.isKeelson == true
    guard try hasKeelsonImage || DataDirectoryState(at: dataDirectory(of: pod)) == .keelson else {
      throw Failure(
        .error, "this node's static pod has the image \(pod.image), which is not Keelson's",
        advice: "Run 'keelsonctl kubeadm move' first.")
    }
    return pod
  }

  /// Returns the timeline under which the member's store is archived.
  func archivedTimeline(of pod: StaticPod) async throws -> TimelineID? {
    try await withClient(of: pod) { store in
      guard let own = try await store.timeline() else { return nil }
      return ArchiveBranch.timeline(of: own, value: try await store.get(ArchiveBranch.key)?.value)
    }
  }
}
