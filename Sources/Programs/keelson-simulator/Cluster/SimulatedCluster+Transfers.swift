import KeelsonClientHistory
import KeelsonEngine
import KeelsonEnvironment
import KeelsonMVCC
import KeelsonPrimitives
import KeelsonRaft
import KeelsonReplicaCore
import KeelsonSimulation
import KeelsonStorage

struct SnapshotTransfers {
  struct Transfer: Hashable {
    var number: UInt64
    var from: MemberID
    var to: MemberID
    var term: Term
  }

  /// A snapshot that is being received. The receiver discards it if it restarts.
  struct Arriving {
    var transfer: Transfer
    var incarnation: Int
    var state: IncomingRaftSnapshot
    var expected: UInt32 = 0
  }

  var readers: [Transfer: (reader: RaftSnapshotReader, last: RaftSnapshotChunk)] = [:]
  var arriving: [MemberID: Arriving] = [:]
  /// The number of complete snapshots that each replica has yet to process.
  var waiting: [MemberID: Int] = [:]
  var nextNumber: UInt64 = 0
}

extension SimulatedCluster {
  func beginTransfer(from member: SimulatedMember, to: MemberID) {
    guard let replica = member.replica else { return }
    count(\.transfers)
    transfers.nextNumber += 1
    let transfer = SnapshotTransfers.Transfer(
      number: transfers.nextNumber, from: member.id, to: to, term: replica.term)
    do {
      let reader = try RaftSnapshotReader(
        replica.store.snapshotView(), chunkBytes: settings.chunkBytes)
      guard let chunk = try reader.next() else { return }
      transfers.readers[transfer] = (reader, chunk)
      send(chunk, transfer)
    } catch {
      fail(.operation, "a snapshot cannot be read: \(error)")
    }
  }

  private func send(
    _ chunk: RaftSnapshotChunk, _ transfer: SnapshotTransfers.Transfer, attempt: Int = 1
  ) {
    var sent = chunk
    if !isHealing, below(100) == 0, !sent.content.isEmpty {
      sent.content[below(sent.content.count)] ^= 4
      mark(.damagedChunk)
    }
    for time in arrivals(from: transfer.from, to: transfer.to) {
      queue.plan(.chunk(sent, transfer), at: time)
    }
    queue.plan(
      .chunkOverdue(transfer, number: chunk.number, attempt: attempt),
      at: now + .milliseconds(120) + scenario.linkDelay)
  }

  func chunkOverdue(_ transfer: SnapshotTransfers.Transfer, number: UInt32, attempt: Int) {
    guard let last = transfers.readers[transfer]?.last, last.number == number else { return }
    guard attempt < 4, member(transfer.from).isUp else { return endTransfer(transfer, last: nil) }
    send(last, transfer, attempt: attempt + 1)
  }

  func take(_ chunk: RaftSnapshotChunk, _ transfer: SnapshotTransfers.Transfer) {
    let member = member(transfer.to)
    guard member.isUp, let metadata = transfers.readers[transfer]?.reader.metadata else { return }
    var isTaken = true
    do {
      if chunk.number == 0 { try begin(transfer, metadata, at: member) }
      guard var arriving = transfers.arriving[member.id], arriving.transfer == transfer,
        arriving.incarnation == member.incarnation, chunk.number <= arriving.expected
      else { return }
      // A duplicate chunk is acknowledged again.
      if chunk.number == arriving.expected {
        try arriving.state.append(chunk)
        if chunk.isLast {
          try arriving.state.finish()
          wait(with: arriving.state, member)
        }
        arriving.expected += 1
        transfers.arriving[member.id] = arriving
      }
    } catch {
      if member.disk.hasLostPower || member.disk.wasKilled {
        return crash(
          member, losingPower: member.disk.hasLostPower, downMilliseconds: 1 + below(300))
      }
      isTaken = false
    }
    let back = SimulatedNetwork.Link(from: transfer.to, to: transfer.from)
    for arrival in network.arrivals(on: back, now: now) {
      queue.plan(
        .chunkTaken(transfer, number: chunk.number, isTaken: isTaken), at: arrival)
    }
  }

  /// Starts receiving a snapshot, and abandons any incomplete one.
  private func begin(
    _ transfer: SnapshotTransfers.Transfer, _ metadata: SnapshotMetadata, at member: SimulatedMember
  ) throws {
    if let arriving = transfers.arriving[member.id], arriving.incarnation == member.incarnation {
      if arriving.transfer == transfer { return }
      arriving.state.abandon()
    }
    transfers.arriving[member.id] = nil
    transfers.arriving[member.id] = SnapshotTransfers.Arriving(
      transfer: transfer, incarnation: member.incarnation,
      state: try IncomingRaftSnapshot(from: transfer.from, metadata: metadata, in: member.directory)
    )
  }

  /// Delays the delivery to the replica, sometimes for long, as a busy replica thread would.
  private func wait(with state: IncomingRaftSnapshot, _ member: SimulatedMember) {
    transfers.waiting[member.id, default: 0] += 1
    queue.plan(
      .snapshotArrived(state, member.id, incarnation: member.incarnation),
      at: now + .microseconds(below(3) == 0 ? below(400_000) : below(500)))
  }

  func chunkTaken(_ transfer: SnapshotTransfers.Transfer, number: UInt32, isTaken: Bool) {
    guard let (reader, last) = transfers.readers[transfer], last.number == number else { return }
    guard isTaken else { return endTransfer(transfer, last: nil) }
    if last.isLast { return endTransfer(transfer, last: reader.metadata.last.index) }
    do {
      guard let chunk = try reader.next() else { return }
      transfers.readers[transfer] = (reader, chunk)
      send(chunk, transfer)
    } catch {
      fail(.operation, "a snapshot cannot be read: \(error)")
    }
  }

  private func endTransfer(_ transfer: SnapshotTransfers.Transfer, last: LogIndex?) {
    transfers.readers[transfer] = nil
    if last == nil { mark(.interruptedTransfer) }
    step(member(transfer.from), .snapshotSent(to: transfer.to, last: last))
  }

  // MARK: Installing a snapshot

  /// Draws a disk fault for one of the steps that create or open a data directory.
  func faultAtStart() -> DiskFault {
    // Often target the rewrite of the log's tail, which starts at the third disk call of an ordinary startup.
    if below(2) == 0 {
      return .kill(beforeWriteOrSync: below(3) > 0 ? 4 + below(2) : 1 + below(60))
    }
    let call = 1 + below(120)
    if below(4) > 0 { return DiskFault(call: call, duration: .permanent, kind: .powerLoss) }
    return DiskFault(call: call, duration: .once, kind: below(2) == 0 ? .inputOutput : .noSpace)
  }

  /// Offers a complete snapshot to the replica. Sometimes the power fails in one of the following steps.
  func snapshotArrived(_ state: IncomingRaftSnapshot, _ member: SimulatedMember, incarnation: Int) {
    transfers.waiting[member.id, default: 0] -= 1
    guard member.incarnation == incarnation, member.isUp else { return }
    if transfers.waiting[member.id, default: 0] > 0 { mark(.twoStates) }
    if !isHealing, below(3) == 0 {
      member.disk.inject(DiskFault(call: 1 + below(40), duration: .permanent, kind: .powerLoss))
    }
    let time = member.time(now)
    step(member) { replica, effects in
      if (try? state.offer(to: replica, at: time, into: &effects)) == true {
        member.incomingSnapshot = state
      }
    }
    if !member.isUp { mark(.crashWhileInstalling) }
  }

  /// Replaces the replica with one that runs on the received snapshot.
  func installSnapshot(_ member: SimulatedMember) {
    guard let state = member.incomingSnapshot.take(), let last = member.replica else {
      return fail(.operation, "\(member.id) must install a snapshot that did not arrive")
    }
    do {
      let (replica, engine) = try state.install(replacing: last)
      member.resume(with: replica, plantedBug: plantedBug)
      member.peers?.update(replica)
      // A reader can keep the old engine in use, possibly until the next start.
      if below(2) == 0 { member.directory.engines.remove(engine) }
      member.directory.note(startOf: replica)
    } catch StorageError.file {
      // The next start completes the installation.
      return crash(
        member, losingPower: member.disk.hasLostPower, downMilliseconds: 1 + below(300))
    } catch ReplicaError.notAMember {
      // The member was removed during the transfer. Its next start detects that, and exits.
      return crash(member, losingPower: false, downMilliseconds: 1)
    } catch {
      return fail(.operation, "\(member.id) cannot install a snapshot: \(error)")
    }
    mark(.installedState)
    if member.health == .recovering { mark(.repairedMember) }
    committed.forget(member.id)
    logs.forget(member.id)
    leases.forget(member.id)
    step(member, .start(member.time(now)))
    compareHistory(member)
    guard let store = member.replica?.store else { return }
    while member.hub?.publish(through: store.completeRevision) == false {}
  }
}
