package import KeelsonAccess
internal import KeelsonPrimitives
internal import KeelsonReplicaCore
package import KeelsonSnapshotFile

extension AccessState {
  /// Decodes the users and roles of a snapshot file. If auth was never used, the auth revision starts at 1.
  package init(_ state: SnapshotState) throws(MemberError) {
    do throws(DecodingError) {
      var (users, roles): ([User], [Role]) = ([], [])
      for entry in state.users { users.append(try AccessCodec.user(entry.encoded)) }
      for entry in state.roles { roles.append(try AccessCodec.role(entry.encoded)) }
      self.init(
        isEnabled: state.isAuthEnabled, revision: AuthRevision(max(1, state.authRevision)),
        users: users, roles: roles)
    } catch {
      throw .damaged(reason: "the snapshot's users and roles cannot be read")
    }
  }
}

extension SnapshotState {
  /// Encodes users and roles. A store that never had any stores no auth revision.
  package mutating func store(_ access: AccessState) {
    isAuthEnabled = access.isEnabled
    authRevision = access.revision > .first ? access.revision.rawValue : 0
    users = access.userNames.compactMap(access.user).map {
      SnapshotAuthEntry(name: $0.name.bytes, encoded: AccessCodec.encode($0))
    }
    roles = access.roleNames.compactMap(access.role).map {
      SnapshotAuthEntry(name: $0.name.bytes, encoded: AccessCodec.encode($0))
    }
  }
}
