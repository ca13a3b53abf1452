import KeelsonClient

/// Uses every released public name as programs do. If this no longer compiles, neither do they. Only add to this file,
/// and never change it. It must not import Foundation, which has an `Operation`.
struct ReleasedNames {
  let client: StoreClient

  static func configured(_ endpoint: String) throws(KeelsonError) -> StoreClient {
    var configuration = Configuration(endpoints: [endpoint], tls: nil)
    var tls = Configuration.TLS(
      authorityFile: "ca.pem", certificateFile: "me.pem", keyFile: "me.key", serverName: "store",
      skipsVerification: false)
    (tls.authorityFile, tls.certificateFile, tls.keyFile, tls.serverName) = (nil, nil, nil, nil)
    tls.skipsVerification = true
    configuration.tls = tls
    configuration.tls = nil
    configuration.encryptsWithoutScheme = false
    var credentials = Configuration.Credentials(user: "ann", password: "secret")
    (credentials.user, credentials.password) = ("bob", "secret")
    configuration.credentials = credentials
    configuration.credentials = nil
    configuration.dialTimeout = .seconds(2)
    configuration.requestTimeout = .seconds(20)
    configuration.waitsForConnection = true
    configuration.keepaliveInterval = .seconds(10)
    configuration.keepaliveTimeout = .seconds(6)
    configuration.maxRequestBytes = 1 << 20
    configuration.maxResponseBytes = 1 << 24
    let client = try StoreClient(configuration)
    _ = client.configuration.endpoints
    return client
  }

  func keysAndValues() async throws(KeelsonError) -> [String] {
    let put: PutResponse = try await client.put("/a", "1")
    _ = (put.header.cluster, put.header.member, put.header.term, put.previous)
    var request = PutRequest("/b", [50] as Bytes, lease: .none)
    (request.returnsPrevious, request.keepsValue, request.keepsLease) = (true, false, false)
    (request.key, request.value, request.lease) = (Bytes("/b".utf8), Bytes("2".utf8), LeaseID.none)
    try await client.put(request, timeout: .after(.seconds(10)))
    let record: KeyValue? = try await client.get("/a", revision: put.header.revision)
    _ = (record?.key, record?.value, record?.createRevision, record?.modRevision)
    _ = (record?.version, record?.lease)
    var range = RangeRequest(.range("/", upTo: "0"), revision: .zero)
    (range.keys, range.revision) = (KeySelection(key: [47], rangeEnd: [48]), Revision(0))
    (range.limit, range.isSerializable, range.keysOnly, range.countOnly) = (10, false, false, false)
    (range.sortOrder, range.sortTarget) = (RangeRequest.SortOrder.descending, .modified)
    (range.minModRevision, range.maxModRevision) = (.zero, .zero)
    (range.minCreateRevision, range.maxCreateRevision) = (Revision.zero, Revision.zero)
    _ = RangeRequest.SortTarget.allCases
    let found: RangeResponse = try await client.range(range, timeout: .standard)
    _ = (found.header, found.hasMore, found.count)
    let deleted = try await client.delete(DeleteRequest(.from("/a"), returnsPrevious: true))
    _ = (deleted.header, deleted.deleted, deleted.previous)
    try await client.delete(.prefix("/"))
    return found.records.map { $0.keyText + "=" + $0.valueText }
  }

  func transactions() async throws(KeelsonError) -> Bool {
    let steps: [Operation] = [.put(PutRequest("/t", "1")), .range(RangeRequest(.key("/t")))]
    var transaction = Transaction()
      .when(
        .version("/t", .equal, 0), .created("/t", .less, Revision(1)),
        .modified("/t", .notEqual, Revision(7)), .lease("/t", .equal, .none),
        .value(of: .key("/t"), .equal, "1"), .created(of: .all, .greater, .zero),
        .modified(of: .prefix("/t"), .greater, .zero)
      )
      .then(.delete(DeleteRequest(.key("/t"))))
      .otherwise(.transaction(Transaction().then(.put(PutRequest("/t", "0")))))
    transaction.conditions = [Condition.version("/t", Condition.Relation.equal, 0)]
    (transaction.success, transaction.failure) = (steps, [])
    let reply: TransactionResponse = try await client.commit(transaction)
    for result in reply.results {
      switch result {
      case .range(let reply): _ = reply.records
      case .put(let reply): _ = reply.previous
      case .delete(let reply): _ = reply.deleted
      case .transaction(let reply): _ = reply.succeeded
      case .unknown: break
      }
    }
    return reply.succeeded
  }

  /// Counts in a transaction of any shape.
  func software() async throws -> Int {
    try await client.atomically(attempts: 10) { (transaction: inout SoftwareTransaction) in
      let count = try await transaction.get("/n").flatMap {
        Int(String(decoding: $0, as: UTF8.self))
      }
      transaction.put("/n", String((count ?? 0) + 1), lease: .none)
      let seen = try await transaction.range(.prefix("/n")).map(\.value)
      transaction.delete("/m")
      return seen.count
    }
  }

  func watches() async throws(KeelsonError) -> [String] {
    var request = WatchRequest(.key("/w"), startRevision: Revision(1))
    (request.returnsPrevious, request.notifiesProgress) = (true, true)
    (request.announcesCreation, request.omitsPuts, request.omitsDeletions) = (true, false, false)
    (request.keys, request.startRevision) = (.key("/w"), Revision(1))
    let watch: Watch = client.watch(request)
    for try await response: WatchResponse in watch {
      await watch.requestProgress()
      if response.isCreation || response.isProgress { continue }
      return response.events.map { event in
        let kind = event.kind == WatchEvent.Kind.put ? "put" : "delete"
        return kind + " " + event.record.valueText + (event.previous?.valueText ?? "")
      }
    }
    _ = client.watch(.all, from: Revision.zero).makeAsyncIterator()
    return []
  }

  /// Takes a lock as programs did before the library had a call for it.
  func lock(_ name: String) async throws(KeelsonError) -> QueuePlace {
    let grant: LeaseGrantResponse = try await client.grantLease(seconds: 10, lease: .none)
    _ = (grant.header, grant.ttlSeconds)
    let lease = grant.lease
    let renewals: LeaseRenewals = client.keepAlive(lease)
    var responses = renewals.makeAsyncIterator()
    if let renewal: LeaseRenewal = try await responses.next() {
      _ = (renewal.header, renewal.lease, renewal.ttlSeconds)
    }
    let place = try await client.waitForTurn(name, value: Bytes("me".utf8), lease: lease)
    let first = try await client.firstInLine(name).records.first
    if first?.createRevision != place.revision { throw KeelsonError(.unknown, "not the first") }
    try await client.giveUp(place)
    let time: LeaseTimeToLiveResponse = try await client.timeToLive(of: lease, includingKeys: true)
    _ = (time.header, time.remainingSeconds, time.grantedSeconds, time.exists, time.keys)
    _ = try await client.renewLeaseOnce(lease).ttlSeconds
    _ = try await client.leases().leases.contains(lease)
    let end: LeaseRevokeResponse = try await client.revokeLease(lease)
    _ = end.header
    return place
  }

  func recipes() async throws(KeelsonError) {
    let hold: BarrierHold = try await client.holdBarrier("/barrier", value: [1], lease: .none)
    _ = (hold.name, hold.revision)
    _ = try await client.releaseBarrier(hold)
    _ = try await client.releaseBarrier("/barrier")
    _ = try await client.waitForBarrier("/barrier")
    let lease = try await client.grantLease(seconds: 10).lease
    let pass: BarrierPass = try await client.enterBarrier("/both", participants: 1, lease: lease)
    _ = (pass.name, pass.key, pass.revision, pass.roundRevision)
    try await client.leaveBarrier(pass)
    let next: SequentialKey = try await client.createNext(in: "/jobs/", value: "one", lease: lease)
    _ = (next.key, next.number, next.revision)
    let registration: Registration = try await client.register(
      "/services/web", instance: "1", value: "10.0.0.1:80", lease: lease, replacing: false)
    _ = (registration.service, registration.key, registration.lease, registration.revision)
    let view: ServiceView = try await client.instances(of: "/services/web")
    _ = (view.instances.map { ($0.name, $0.value, $0.lease) }, view.revision)
    for try await view in client.discover("/services/web") where !view.instances.isEmpty { break }
    try await client.unregister(registration)
    try await client.revokeLease(lease)
  }

  func users() async throws(KeelsonError) {
    let status: AuthStatusResponse = try await client.authStatus()
    _ = (status.isEnabled, status.authRevision, status.header)
    let change: AuthChangeResponse = try await client.addUser("ann", password: "secret")
    _ = change.header
    try await client.addRole("reader")
    try await client.grant(Permission(Permission.Kind.readWrite, .prefix("/")), to: "reader")
    try await client.grantRole("reader", to: "ann")
    try await client.changePassword(of: "ann", to: "other")
    _ = (try await client.user("ann").roles, try await client.users().names)
    _ = (try await client.role("reader").permissions.map(\.keys), try await client.roles().names)
    try await client.revokePermission(on: .prefix("/"), from: "reader")
    try await client.revokeRole("reader", from: "ann")
    try await client.deleteRole("reader")
    try await client.deleteUser("ann")
  }

  /// Calls that a test does not run against its server.
  func maintenance(_ path: String) async throws(KeelsonError) {
    try await client.enableAuth()
    try await client.disableAuth()
    let added = try await client.addMember(peerURLs: [], isLearner: true, promotesWhenReady: true)
    _ = (added.member.name, added.members.map(\.isLearner), added.header)
    let members = try await client.members(isSerializable: true).members
    let member: MemberID = members.first?.member ?? .none
    _ = members.map { ($0.peerURLs, $0.clientURLs) }
    _ = try await client.updateMember(member, peerURLs: []).members
    _ = try await client.promoteMember(member).members
    _ = try await client.removeMember(member).members
    _ = try await client.moveLeader(to: member).header
    _ = try await client.downgrade(DowngradeStep.validate, to: "3.5").version
    let status: StatusResponse = try await client.status()
    _ = (status.version, status.storageVersion, status.databaseBytes, status.databaseBytesInUse)
    _ = (status.quotaBytes, status.leader, status.isLearner, status.errors)
    _ = (status.raftIndex, status.raftAppliedIndex, status.raftTerm)
    let hash = try await client.hashKV(at: .zero)
    _ = (hash.hash, hash.compactRevision, hash.hashRevision, try await client.hash().hash)
    for alarm in try await client.alarms().alarms where alarm.kind == Alarm.Kind.outOfSpace {
      _ = try await client.disarm(alarm).alarms.map(\.member)
    }
    try await client.disarmAll()
    _ = try await client.defragment().header
    _ = (try await client.isServing(), try await client.checkHealth())
    _ = try await client.compact(before: Revision(2), waitsUntilDone: true).header
    for try await chunk in client.snapshot() {
      _ = (chunk.bytes, chunk.remainingBytes, chunk.version)
    }
    for try await chunk in client.rangeStream(RangeRequest(.all)) { _ = chunk.records }
    _ = try await client.saveSnapshot(to: path) { (progress: SnapshotProgress) in
      _ = (progress.writtenBytes, progress.remainingBytes)
    }
  }

  static func explain(_ error: KeelsonError) -> String {
    let make: (KeelsonError.Code, String, Int?, Revision) -> KeelsonError =
      KeelsonError.init(_:_:serverStatus:compactRevision:)
    if error == make(.unknown, "", nil, .zero) { return "" }
    _ = (error.message, error.serverStatus, error.compactRevision, error.description)
    switch error.code {
    case .invalidConfiguration, .connectionFailed, .deadlineExceeded, .unavailable, .cancelled,
      .invalidArgument, .compacted, .futureRevision, .leaseNotFound, .leaseExists, .notFound,
      .outOfSpace, .resourceExhausted, .failedPrecondition, .permissionDenied,
      .authenticationFailed, .unauthenticated, .watchCancelled, .unimplemented, .dataLoss,
      .protocolViolation, .file, .unknown:
      return error.code.rawValue
    default: return KeelsonError.Code(rawValue: "other").description
    }
  }
}
