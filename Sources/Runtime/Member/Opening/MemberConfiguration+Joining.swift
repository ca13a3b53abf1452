public import Primitives
package import ReplicaCore

extension MemberConfiguration {
  /// The ID that this member gets if it bootstraps a cluster.
  public var initialMember: MemberID {
    DerivedIdentifiers.member(peerURLs: peerURLs, token: clusterToken)
  }

  package var joinSettings: JoinSettings {
    var settings = JoinSettings()
    settings.peerURLs = peerURLs
    settings.initialMembers = initialMembers.map(\.peerURLs)
    settings.listsAllMembers = listsAllMembers
    settings.proposedCluster = DerivedIdentifiers.cluster(
      members: settings.initialMembers.map {
        DerivedIdentifiers.member(peerURLs: $0, token: clusterToken)
      })
    settings.allowsBootstrap = allowsBootstrap
    settings.needsAllMembers = bootstrapNeedsAllMembers
    settings.forcesNewCluster = forcesNewCluster
    settings.sharesCAWithClients = sharesCAWithClients
    settings.delay = bootstrapDelay
    return settings
  }
}
