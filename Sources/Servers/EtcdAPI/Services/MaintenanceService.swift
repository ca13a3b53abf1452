internal import KeelsonAccess
internal import KeelsonEtcdProtocol
internal import KeelsonHTTPServer
internal import KeelsonHTTPTransport
internal import KeelsonMVCC
internal import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonReplicaCore
internal import KeelsonTelemetry
internal import NIOCore
internal import SwiftProtobuf

/// `etcdserverpb.Maintenance`. Snapshots are in `SnapshotStreamer`.
struct MaintenanceService: Sendable {
  let context: APIContext

  func register(in router: inout CallRouter) {
    router.unary("/etcdserverpb.Maintenance/Status", status)
    router.unary("/etcdserverpb.Maintenance/Alarm", alarm)
    router.unary("/etcdserverpb.Maintenance/Defragment", defragment)
    router.unary("/etcdserverpb.Maintenance/Hash", hash)
    router.unary("/etcdserverpb.Maintenance/HashKV", hashKV)
    router.unary("/etcdserverpb.Maintenance/MoveLeader", moveLeader)
    router.unary("/etcdserverpb.Maintenance/Downgrade", downgrade)
    router.register("/etcdserverpb.Maintenance/Snapshot") { call in
      call.onRequest { _ in SnapshotStreamer(call, context).start() }
    }
  }

  private func status(_ request: Etcdserverpb_StatusRequest, _ call: ServerCall) {
    let status = context.member.status
    call.respond(
      Etcdserverpb_StatusResponse.with {
        $0.header = context.header(status.revision).message
        $0.version = Version.etcdAPI
        $0.storageVersion = Version.etcdCluster
        $0.dbSize = status.sizeOnDiskBytes
        $0.dbSizeInUse = status.logicalBytes
        $0.dbSizeQuota = status.quotaBytes
        $0.leader = status.leader.rawValue
        $0.raftIndex = status.commitIndex.rawValue
        $0.raftTerm = status.term.rawValue
        $0.raftAppliedIndex = status.appliedIndex.rawValue
        $0.errors = Self.errors(status)
        $0.isLearner = status.isLearner
        $0.downgradeInfo = .init()
      })
  }

  /// Returns the `errors` of a status response, with etcd's messages where it has them.
  private static func errors(_ status: MemberStatus) -> [String] {
    let noLeader = status.leader == .none ? [CallStatus.noLeader.message] : []
    // etcd reports an alarm in Go's protobuf text format, including the trailing space.
    let alarms = status.alarms.map { "memberID:\($0.member.rawValue) alarm:\($0.kind.name) " }
    return noLeader + alarms + status.errors
  }

  private func alarm(_ request: Etcdserverpb_AlarmRequest, _ call: ServerCall) {
    switch request.action {
    case .get:
      do throws(CallStatus) { try context.access.check(.login, for: call) } catch {
        return call.finish(error)
      }
      // As in etcd, the request's member ID is ignored.
      let wanted = AlarmKind(request.alarm)
      respond(context.member.alarms.filter { wanted == nil || $0.kind == wanted }, call)
    case .activate: change(.activate, request, call)
    case .deactivate: change(.deactivate, request, call)
    case .UNRECOGNIZED:
      do throws(CallStatus) { try context.access.check(.login, for: call) } catch {
        return call.finish(error)
      }
      respond([], call)
    }
  }

  private func change(
    _ action: AlarmAction, _ request: Etcdserverpb_AlarmRequest, _ call: ServerCall
  ) {
    do throws(CallStatus) { try context.access.check(.maintenance(.alarm), for: call) } catch {
      return call.finish(error)
    }
    guard let kind = AlarmKind(request.alarm) else { return respond([], call) }
    let command = Command.alarm(action, MemberID(request.memberID), kind)
    context.propose(command, for: call) { result in
      guard case .alarms(let alarms) = result else { return call.finish(.mismatched(result)) }
      respond(alarms, call)
    }
  }

  private func respond(_ alarms: [Alarm], _ call: ServerCall) {
    call.respond(
      Etcdserverpb_AlarmResponse.with {
        $0.header = context.header().message
        $0.alarms = alarms.map { alarm in
          .with {
            $0.memberID = alarm.member.rawValue
            $0.alarm = alarm.kind == .noSpace ? .nospace : .corrupt
          }
        }
      })
  }

  private func defragment(_ request: Etcdserverpb_DefragmentRequest, _ call: ServerCall) {
    context.member.defragment { result in
      call.execute {
        switch result {
        case .failure(let error): call.finish(CallStatus(error))
        case .success(let freedBytes):
          let response = Etcdserverpb_DefragmentResponse.with {
            $0.header = context.header().message
          }
          let message: Bytes = (try? response.serializedBytes()) ?? []
          call.finish(message + FreedBytesField.encoded(freedBytes))
        }
      }
    }
  }

  private func hash(_ request: Etcdserverpb_HashRequest, _ call: ServerCall) {
    let begin = NIODeadline.now()
    hash(at: .zero, for: call) { hash in
      context.meters.hashes.observe(since: begin)
      call.respond(
        Etcdserverpb_HashResponse.with {
          $0.header = context.header(hash.revision).message
          $0.hash = hash.hash
        })
    }
  }

  /// Hashes the history up to a revision on a reader thread, and completes on the call's event loop.
  private func hash(
    at revision: Revision, for call: ServerCall, _ respond: @escaping @Sendable (StoreHash) -> Void
  ) {
    context.onReaderThread(for: call, isLong: true) {
      do throws(StoreError) {
        let hash = try context.member.store.hashKV(at: revision)
        call.execute { respond(hash) }
      } catch {
        let status = CallStatus(error)
        call.execute { call.finish(status) }
      }
    }
  }

  private func hashKV(_ request: Etcdserverpb_HashKVRequest, _ call: ServerCall) {
    let begin = NIODeadline.now()
    hash(at: Revision(request.revision), for: call) { hash in
      context.meters.hashesOfRevisions.observe(since: begin)
      call.respond(
        Etcdserverpb_HashKVResponse.with {
          $0.header = context.header(hash.revision).message
          $0.hash = hash.hash
          $0.compactRevision = hash.compactRevision.rawValue
          $0.hashRevision = hash.hashRevision.rawValue
        })
    }
  }

  /// Rejects all downgrades. The on-disk format is Keelson's own, and the way back to any etcd version is a snapshot.
  private func downgrade(_ request: Etcdserverpb_DowngradeRequest, _ call: ServerCall) {
    switch request.action {
    case .validate, .enable:
      call.finish(
        Self.isVersion(request.version) ? .invalidDowngradeTarget : .wrongDowngradeFormat)
    case .cancel: call.finish(.noDowngrade)
    case .UNRECOGNIZED:
      call.finish(CallStatus(.unknown, "unknown downgrade action"))
    }
  }

  /// Returns whether a string has the form `3.6` or `3.6.0`.
  private static func isVersion(_ text: String) -> Bool {
    let parts = ByteString(text).split(
      separator: ".", maxSplits: 3, omittingEmptySubsequences: false)
    return (2...3).contains(parts.count) && parts.allSatisfy { UInt32($0) != nil }
  }

  private func moveLeader(_ request: Etcdserverpb_MoveLeaderRequest, _ call: ServerCall) {
    context.member.moveLeader(to: MemberID(request.targetID)) { result in
      call.execute {
        switch result {
        case .failure(let error): call.finish(CallStatus(error))
        case .success:
          call.respond(
            Etcdserverpb_MoveLeaderResponse.with { $0.header = context.header().message })
        }
      }
    }
  }
}

extension AlarmKind {
  /// The alarm's name in etcd's API.
  var name: String {
    switch self {
    case .noSpace: "NOSPACE"
    case .corrupt: "CORRUPT"
    }
  }

  fileprivate init?(_ kind: Etcdserverpb_AlarmType) {
    switch kind {
    case .nospace: self = .noSpace
    case .corrupt: self = .corrupt
    case .none, .UNRECOGNIZED: return nil
    }
  }
}
