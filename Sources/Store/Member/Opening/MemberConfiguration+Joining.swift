public import KeelsonPrimitives
package import KeelsonReplicaCore
internal import KeelsonStorage

extension MemberConfiguration {
  /// The ID that this member gets if it bootstraps a cluster.
  public var initialMember: MemberID {
    DerivedIdentifiers.member(peerURLs: peerURLs, token: clusterToken)
  }

  package var joinSettings: JoinSettings {
    var settings = JoinSettings()
    settings.peerURLs = peerURLs
    settings.advertisesPeerURLs = peerURLs != Self.defaultPeerURLs
    settings.initialMembers = initialMembers.map(\.peerURLs)
    settings.listsAllMembers = listsAllMembers
    settings.proposedCluster = DerivedIdentifiers.cluster(
      members: settings.initialMembers.map {
        DerivedIdentifiers.member(peerURLs: $0, token: clusterToken)
      })
    settings.allowsBootstrap = allowsBootstrap
    settings.needsAllMembers = bootstrapNeedsAllMembers
    settings.forcesNewCluster = forcesNewCluster
    settings.isForceSpent = forcesNewCluster && DataDirectory(dataDirectory).isForceSpent
    settings.sharesCAWithClients = sharesCAWithClients
    settings.delay = bootstrapDelay
    return settings
  }

  /// Whether the data directory holds restored data whose members the flags may still choose.
  package var hasUnstartedRestore: Bool {
    DataDirectory(dataDirectory, separateLog: logDirectory).unstartedRestore() != nil
  }

  /// The peers whose member lists the start needs in `runningPeers`.
  package var urlsToAskBeforeForcing: [String] {
    let (directory, machine) = (DataDirectory(dataDirectory), JoinStateMachine(joinSettings))
    guard machine.forces, let identity = try? directory.identity() else { return [] }
    return machine.urlsToAskBeforeForcing(identity.member, saved: directory.savedCluster())
  }
}
