internal import ArgumentParser
internal import KeelsonDescriptors
internal import KeelsonEncryption
internal import KeelsonLinuxEnvironment
internal import KeelsonMember
internal import KeelsonPrimitives

/// The flags that describe the member that a restore creates.
struct RestoredMemberOptions: ParsableArguments {
  @Option(
    valueName: "dir", help: "The directory to create (default: <name>.etcd).",
    completion: .directory)
  var dataDir: String?

  @Option(
    valueName: "dir", help: "The directory for the log (default: as in the member's settings).",
    completion: .directory)
  var walDir: String?

  @Option(valueName: "name", help: "The member's name.")
  var name = "default"

  @Option(valueName: "urls", help: "The member's peer URLs.")
  var initialAdvertisePeerUrls = "http://localhost:2380"

  @Option(
    valueName: "name=url,…",
    help: "The members of the new cluster (default: from the member's settings).")
  var initialCluster: String?

  @Option(valueName: "token", help: "A unique token for the cluster.")
  var initialClusterToken = "etcd-cluster"

  @Option(
    valueName: "count",
    help: "Raise the revision by exactly this much (default: above all earlier revisions).")
  var bumpRevision: Int64?

  @Flag(inversion: .prefixedNo, help: "Mark everything up to the new revision as compacted.")
  var markCompacted = RestoreOptions().marksCompacted

  @OptionGroup var encryption: EncryptionOptions

  @Flag(help: "Restore even if the encryption keys cannot read the data.")
  var skipKeyCheck = false

  var directory: String { dataDir ?? name + ".etcd" }

  mutating func validate() { MemberSettings.allow(ifOf: directory) }

  /// What the environment says about the members, unless flags describe this one, as in etcd's recipe.
  private var membership: RestoredMembership? {
    guard name == "default", [initialAdvertisePeerUrls] == MemberConfiguration.defaultPeerURLs
    else { return nil }
    return MemberEnvironment(of: directory)?.membership
  }

  func restoreOptions() throws(Failure) -> RestoreOptions {
    var options = RestoreOptions()
    options.name = name
    options.peerURLs = initialAdvertisePeerUrls.split(separator: ",").map(String.init)
    do throws(MemberURLError) { _ = try MemberURL.reachable(options.peerURLs) } catch {
      throw .badArguments("--initial-advertise-peer-urls: \(error)")
    }
    options.clusterToken = initialClusterToken
    options.logDirectory = walDir ?? MemberEnvironment(of: directory)?.logDirectory
    options.marksCompacted = markCompacted
    guard bumpRevision ?? 0 >= 0 else {
      throw .badArguments("--bump-revision must not be negative")
    }
    options.bumpRevision = bumpRevision
    if let initialCluster {
      if let membership, let given = VoterList(initialCluster) {
        if let own = given.member(at: membership.peerURLs) {
          options.name = own.name
          options.peerURLs = own.peerURLs
        } else if given.member(at: options.peerURLs) == nil {
          let own = membership.peerURLs.joined(separator: ",")
          throw .badArguments("--initial-cluster lacks this machine's member, which is at \(own)")
        }
      }
      do throws(InitialClusterError) {
        options.initialMembers = try InitialMember.cluster(
          initialCluster.split(separator: ",").map(String.init), with: options.name,
          at: options.peerURLs)
      } catch { throw .badArguments(error.description) }
    }
    return options
  }

  /// Sets the members from the environment, unless `--initial-cluster` names them.
  func chooseMembers(_ options: inout RestoreOptions, _ saved: RestoredMembership.Saved)
    throws(Failure)
  {
    guard let membership else { return }
    let isGiven = initialCluster != nil
    let voters = isGiven ? VoterList(options.initialMembers) : try membership.choose(saved)
    guard voters.members.count > 1 else { return }

    options.configuredVoters = membership.flags
    let hasDefaultToken = initialClusterToken == RestoreOptions().clusterToken
    // A machine that has joined later may lack the cluster's token, but all have the same source.
    if hasDefaultToken, voters.urls == saved.voters?.urls {
      options.memberIDs = saved.voterIDs
    }
    if hasDefaultToken, membership.areFounders(voters, of: saved) {
      options.clusterToken = membership.token
      // The first start arrives at the same cluster, as it does after a restore by an earlier release.
      if voters.urls == membership.flags.urls { return }
    }
    if isGiven { return }
    options.name = voters.member(at: membership.peerURLs)?.name ?? name
    options.peerURLs = membership.peerURLs
    options.initialMembers = voters.members
  }

  /// Runs a whole command. If it fails in a member's own directory, that member will not bootstrap
  /// an empty store in place of the expected one.
  func markingFailure(_ body: () throws -> Void) throws {
    do { try body() } catch {
      guard MemberEnvironment(of: directory) != nil else { throw error }
      FileModes.restrict()
      // The first error is the one to report.
      try? DirectoryOwner.keeping(of: directory, in: [directory + "/member.new"]) {
        try DataDirectory.markFailedRestore(at: directory)
      }
      throw error
    }
  }

  /// Returns the keys with which the restored member will read its data; none if they are not to be checked.
  func keys() throws(Failure) -> EncryptionKeys {
    // A pod of the chart has no way to add a flag.
    if skipKeyCheck || Subprocess.environment["KEELSONCTL_SKIP_KEY_CHECK"] == "true" {
      return .none
    }
    // The keys of this machine's member say nothing about a copy for another place.
    let isOwn = MemberEnvironment(of: directory) != nil
    return try encryption.keys(environment: isOwn ? Session.environment : Subprocess.environment)
  }

  /// Runs a restore, with a check of the keys, and leaves the files to the member's account.
  func create(
    _ options: RestoreOptions, keys: EncryptionKeys, _ body: (KeyCheck) throws -> RestoreResult
  ) throws -> RestoreResult {
    let check = KeyCheck(keys)
    FileModes.restrict()
    do {
      let paths = [directory + "/member", directory + "/member.new"]
      let result = try DirectoryOwner.keeping(of: directory, in: paths) { try body(check) }
      // Only a successful restore shows that the log directory holds nothing else.
      if let log = options.logDirectory {
        try DirectoryOwner.keeping(of: directory, in: [log + "/."]) {}
      }
      if let summary = check.summary { Output.writeError(summary) }
      return result
    } catch MemberError.notEmpty(let path) where path == options.logDirectory {
      throw Failure(.error, "the log directory \(path) is not empty: move the old log aside")
    } catch {
      throw check.failure ?? error
    }
  }

  func printAdvice(
    _ options: RestoreOptions, _ saved: RestoredMembership.Saved,
    access: RestoreAdvice.Access = .unchecked
  ) {
    let advice = RestoreAdvice(
      directory: directory, options: options, saved: saved, membership: membership,
      hasInitialCluster: initialCluster != nil,
      launcher: MemberEnvironment(of: directory)?.launcher ?? .flags, access: access)
    Output.writeError(advice.text)

    // The command has taken the target from the member's settings, so its user may expect their directory too.
    if dataDir == nil, MemberSettings.ownTarget != nil, MemberEnvironment(of: directory) == nil {
      Output.writeError(
        "warning: this machine's member does not use \(directory). To restore that member, give its"
          + " directory, such as --data-dir \(ClusterPlan.serviceData)\n")
    }
  }
}
