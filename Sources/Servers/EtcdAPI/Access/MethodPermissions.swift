internal import KeelsonAccess

/// The permission that each method requires. A method that is not listed requires root.
enum MethodPermissions {
  /// No authentication is required: the method reveals nothing sensitive, or is the login itself.
  case open
  /// The caller needs this permission, regardless of the request.
  case demand(RequiredPermission)
  /// The permission depends on the request, and is checked by the handler or when the command is proposed.
  case content

  static func of(_ path: String) -> MethodPermissions { table[path] ?? .demand(.root) }

  static let table: [String: MethodPermissions] = [
    "/etcdserverpb.KV/Range": .content,
    "/etcdserverpb.KV/RangeStream": .content,
    "/etcdserverpb.KV/Put": .content,
    "/etcdserverpb.KV/DeleteRange": .content,
    "/etcdserverpb.KV/Txn": .content,
    KVService.batchPath: .content,
    MirrorService.path: .content,
    "/etcdserverpb.KV/Compact": .demand(.maintenance(.compact)),
    "/etcdserverpb.Watch/Watch": .content,
    "/etcdserverpb.Lease/LeaseGrant": .demand(.login),
    "/etcdserverpb.Lease/LeaseRevoke": .content,
    "/etcdserverpb.Lease/LeaseKeepAlive": .content,
    "/etcdserverpb.Lease/LeaseTimeToLive": .content,
    "/etcdserverpb.Lease/LeaseLeases": .content,
    "/etcdserverpb.Cluster/MemberList": .demand(.login),
    "/etcdserverpb.Cluster/MemberAdd": .demand(.root),
    "/etcdserverpb.Cluster/MemberRemove": .demand(.root),
    "/etcdserverpb.Cluster/MemberUpdate": .demand(.root),
    "/etcdserverpb.Cluster/MemberPromote": .demand(.root),
    "/etcdserverpb.Maintenance/Status": .demand(.login),
    "/etcdserverpb.Maintenance/Alarm": .content,
    "/etcdserverpb.Maintenance/Defragment": .demand(.maintenance(.defragment)),
    "/etcdserverpb.Maintenance/Hash": .demand(.maintenance(.hash)),
    "/etcdserverpb.Maintenance/HashKV": .demand(.maintenance(.hash)),
    "/etcdserverpb.Maintenance/Snapshot": .demand(.maintenance(.snapshot)),
    "/etcdserverpb.Maintenance/MoveLeader": .demand(.root),
    "/etcdserverpb.Maintenance/Downgrade": .demand(.root),
    "/etcdserverpb.Auth/AuthStatus": .open,
    "/etcdserverpb.Auth/Authenticate": .open,
    "/etcdserverpb.Auth/AuthEnable": .demand(.root),
    "/etcdserverpb.Auth/AuthDisable": .demand(.root),
    "/etcdserverpb.Auth/UserAdd": .demand(.root),
    "/etcdserverpb.Auth/UserDelete": .demand(.root),
    "/etcdserverpb.Auth/UserChangePassword": .demand(.root),
    "/etcdserverpb.Auth/UserGrantRole": .demand(.root),
    "/etcdserverpb.Auth/UserRevokeRole": .demand(.root),
    "/etcdserverpb.Auth/UserList": .demand(.root),
    "/etcdserverpb.Auth/UserGet": .content,
    "/etcdserverpb.Auth/RoleAdd": .demand(.root),
    "/etcdserverpb.Auth/RoleDelete": .demand(.root),
    "/etcdserverpb.Auth/RoleGrantPermission": .demand(.root),
    "/etcdserverpb.Auth/RoleRevokePermission": .demand(.root),
    "/etcdserverpb.Auth/RoleList": .demand(.root),
    "/etcdserverpb.Auth/RoleGet": .content,
    "/keelson.v1.History/Timeline": .demand(.login),
    "/keelson.v1.History/RevisionAt": .demand(.login),
    "/keelson.v1.History/TimeOf": .demand(.login),
    "/keelson.v1.History/Reach": .demand(.login),
    "/keelson.v1.History/AuthorOf": .content,
    HistoryService.versionsPath: .content,
    // The report names the prefixes and namespaces of all users.
    UpgradeService.levelPath: .demand(.login),
    UpgradeService.statusPath: .demand(.login),
    UpgradeService.finalizePath: .demand(.root),
    UsageService.path: .demand(.root),
    UsageService.checkPath: .content,
    StatusService.reportPath: .demand(.login),
    StatusService.backupTargetPath: .demand(.root),
    // Lock and Election call the KV, Watch and Lease methods, which authorize the keys.
    "/v3lockpb.Lock/Lock": .demand(.login),
    "/v3lockpb.Lock/Unlock": .demand(.login),
    "/v3electionpb.Election/Campaign": .demand(.login),
    "/v3electionpb.Election/Proclaim": .demand(.login),
    "/v3electionpb.Election/Leader": .demand(.login),
    "/v3electionpb.Election/Observe": .demand(.login),
    "/v3electionpb.Election/Resign": .demand(.login),
    // Health checks need no authentication, like /health, because load balancers call them.
    "/grpc.health.v1.Health/Check": .open,
    "/grpc.health.v1.Health/Watch": .open,
  ]
}
