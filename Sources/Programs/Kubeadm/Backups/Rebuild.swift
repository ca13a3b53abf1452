internal import Glibc
package import KeelsonArchive
internal import KeelsonCertificates
internal import KeelsonCommandRuntime
internal import KeelsonDescriptors
internal import KeelsonDocuments
internal import KeelsonEnvironment
internal import KeelsonLinuxEnvironment
package import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonStorage

/// `kubeadm restore` on a machine without a control plane: prepares it for `kubeadm init`.
package struct Rebuild {
  static let configurationName = "kubeadm-rebuild.yaml"

  private let node: KubeadmNode
  private let access: TargetAccess

  package init(on node: KubeadmNode, _ access: TargetAccess) throws {
    // Other users may not even see the manifests.
    guard geteuid() == 0 else { throw Failure(.error, "only root can restore a node") }
    guard access.target != nil, access.keyFile != nil else {
      throw Failure.badArguments(
        "this machine has no \(node.store.path), so a restore needs --backup-target and"
          + " --backup-key-file")
    }
    self.node = node
    self.access = access
  }

  /// - Parameter objects: reads objects of the restored state, with an encryption configuration.
  /// - Parameter restore: creates a member in a directory, and tests that configuration on it.
  package func run(
    _ plan: RestorePlan, in archive: Archive,
    objects: (_ encryption: String?) throws -> RebuildConfiguration.Objects,
    restore: (_ directory: String, _ encryption: String?) throws -> Void
  ) async throws {
    let copy = try archive.clusterFiles(for: plan)
    guard let folder = copy.settingsFolder, !copy.isOfOtherCluster(than: node) else {
      throw Failure(
        .error, "this machine has the CA of another cluster", advice: "Run 'kubeadm reset' first.")
    }
    let old = try await oldCluster(in: archive, copy, folder: folder)
    try old.requireControl()

    try install(copy, besides: folder + "/" + EnvironmentFile.name)
    let encryption = copy.encryptionConfiguration.map { node.root + $0 }
    let configuration = try RebuildConfiguration(objects(encryption))
    try TargetAccess.requireVisible(access.target ?? "") { path in
      [folder, configuration.dataDirectory].contains { path.hasPrefix($0 + "/") }
    }

    let directory = node.root + configuration.dataDirectory
    let data = try RestoredData(in: directory) { try restore($0, encryption) }
    defer { data.discard() }
    do {
      // A member that runs without a manifest holds this lock.
      let lock = try LinuxFileSystem().lock(directory: directory)
      defer { lock.release() }
      try data.install(on: node)
    }

    var settings = try BackupSettings(in: folder, on: node)
    try access.apply(to: &settings)
    settings.inherit(from: copy)
    try settings.adoptFiles()
    try settings.save()

    let path = "/etc/kubernetes/" + Self.configurationName
    try node.write(.init(Bytes(configuration.text.utf8)), to: path)
    for warning in configuration.warnings {
      Output.writeError("warning: \(warning)\n")
    }
    Output.write(
      """
      Next, start the control plane with kubeadm \(configuration.version):
        kubeadm init --config \(path)

      """)
    if old.others.count > 1 {
      Output.write(
        "The cluster had members on \(old.others.map(\.name).sorted().joined(separator: ", "))."
          + " If those machines return with their data, they serve the old state beside this one."
          + " Erase them, or start one at a time and run 'keelsonctl kubeadm rejoin' there.\n")
    }
  }

  /// Writes the files that the machine lacks. A user may have corrected the others.
  private func install(_ copy: ClusterFiles, besides settings: String) throws {
    var count = 0
    for (path, file) in copy.files.sorted(by: { $0.key < $1.key }) where path != settings {
      guard let present = node.contents(of: path) else {
        try node.write(file, to: path)
        count += 1
        continue
      }
      if present != file.content {
        Output.writeError("warning: \(path) stays, although the backup target has another one\n")
      }
    }
    Output.write("Wrote \(counted(count, "file")) of the cluster.\n")
  }

  /// Asks the backup's voters, with a certificate of their own CA that lasts a few minutes.
  private func oldCluster(
    in archive: Archive, _ copy: ClusterFiles, folder: String
  ) async throws -> OldCluster {
    let lists = [try archive.lastVoters()]
    guard let certificate = copy.files[folder + "/ca.crt"], let key = copy.files[folder + "/ca.key"]
    else {
      Output.writeError("warning: without etcd's CA key, cannot ask whether old members serve\n")
      return OldCluster(servesHere: false, others: [])
    }
    let client = try CertificateIssuer.issue(
      CertificateDescription(commonName: "keelsonctl", usage: .client, validSeconds: 600),
      by: CertifiedKey(certificate: certificate.content, privateKey: key.content))

    let scratch = "/run/keelsonctl-\(UInt64.random(in: .min ... .max))"
    defer { try? LinuxFileSystem().removeTree(node.root + scratch) }
    try node.write(certificate, to: scratch + "/ca.crt")
    try node.write(.init(client.certificate), to: scratch + "/healthcheck-client.crt")
    try node.write(.init(client.privateKey), to: scratch + "/healthcheck-client.key")

    let pod = try StaticPod(running: [
      "etcd", "--trusted-ca-file=\(scratch)/ca.crt",
      "--advertise-client-urls=https://127.0.0.1:2379",
    ])
    return OldCluster(
      servesHere: false, others: try await node.ask(pod.peers(in: lists), from: pod))
  }
}

extension Archive {
  /// Returns the voters of the newest timeline, which may still run.
  package func lastVoters() throws -> VoterList? {
    try catalogs(.ends).last.flatMap { try voters(of: $0.timeline)?.list }
  }

  /// Writes the copy that was current at a Unix time below a new folder.
  package func downloadClusterFiles(at seconds: Int64, to folder: String) throws {
    guard try !LinuxFileSystem().exists(folder) else {
      throw Failure(.inputOutput, "\(folder) already exists")
    }
    guard let copy = try clusterFilesCopy(at: seconds) else {
      throw Failure(.error, "\(target) has no copy of the cluster's files")
    }

    let files = try clusterFiles(of: copy).files
    for (path, file) in files {
      try KubeadmNode(root: folder).write(file, to: path)
    }
    let time = Timestamp.text(copy.seconds)
    Output.write(
      "Wrote the \(counted(files.count, "file")) that \(copy.node) uploaded at \(time).\n")
  }

  /// Returns the files with which a plan's timeline has last run.
  func clusterFiles(for plan: RestorePlan) throws -> ClusterFiles {
    let catalogs = try catalogs(.ends)
    let replaced = catalogs.dropLast().first { $0.timeline == plan.base.timeline }
    let end = replaced?.ranges.last?.endTime.seconds ?? .max
    guard let copy = try clusterFilesCopy(at: end) else {
      throw Failure(
        .error, "\(target) has no copy of the cluster's files",
        advice: .text(
          "Put your own copy into /etc/kubernetes/pki, and restore the data with"
            + " 'keelsonctl backup restore --data-dir /var/lib/etcd'. Then run 'kubeadm init'."))
    }
    return try clusterFiles(of: copy)
  }
}
