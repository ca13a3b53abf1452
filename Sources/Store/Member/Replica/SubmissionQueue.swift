internal import KeelsonEnvironment
internal import KeelsonPrimitives
internal import KeelsonRaft
internal import KeelsonReplicaCore
internal import KeelsonStorage
internal import Synchronization

enum PeerEvent: Sendable {
  case unreachable(MemberID)
  case down(MemberID)
  case logRead(FollowerRead.Outcome)
  /// A forwarded request had no effect, and must be retried.
  case again(Submission)
  case forwardRefused([(number: UInt64, error: ProposalError)])
  case snapshotSent(to: MemberID, last: LogIndex?)
  /// A snapshot has been received completely.
  case snapshotArrived(IncomingRaftSnapshot)
  case transferLeadership(to: MemberID)
  /// A peer reports that this member was removed.
  case removed(by: MemberID)
  /// The member lists that the `JoinStateMachine` has asked for.
  case memberLists([ClusterState])
}

/// The replica thread's input queue, with many producers and one consumer that drains it.
final class SubmissionQueue: Sendable {
  typealias ReadCompletion = @Sendable (Result<Void, ProposalError>) -> Void

  private struct State {
    var submissions: [Submission] = []
    var reads: [ReadCompletion] = []
    var messages: [Message] = []
    var messageBytes = 0
    /// The number of queued messages that may need disk I/O.
    var longMessages = 0
    /// The highest term of any queued message, and the highest commit index of any queued heartbeat.
    var newest = (term: Term.zero, commit: LogIndex.zero)
    var peerEvents: [PeerEvent] = []
    /// How many messages arrived before the first queued snapshot; nil if no snapshot is queued.
    var messagesBeforeSnapshot: Int?
    var flushedIndex: LogIndex?
    var hasWrittenDeletions = false
    var spareRemovals: [@Sendable () -> Void] = []
    var isClosed = false

    mutating func append(_ arrived: ArraySlice<Message>) {
      for message in arrived {
        let bytes = message.estimatedBytes
        if messageBytes + bytes > MemberLimits.peerInboxBytes, !messages.isEmpty { return }
        messageBytes += bytes
        messages.append(message)
        if !message.isAboutReads { longMessages += 1 }
        newest.term = max(newest.term, message.term)
        if case .heartbeat(let commit, _, _) = message.content {
          newest.commit = max(newest.commit, commit)
        }
      }
    }
  }

  /// The drained contents of the queue.
  struct Contents {
    var submissions: [Submission] = []
    /// Linearizable reads that a quorum must confirm.
    var reads: [ReadCompletion] = []
    /// Peer messages in arrival order.
    var messages: [Message] = []
    var peerEvents: [PeerEvent] = []
    /// The log index up to which the engine has flushed; nil if no flush has completed since the queue was last
    /// drained.
    var flushedIndex: LogIndex?
    /// Whether the tombstones of a range deletion were completed since the last drain.
    var hasWrittenDeletions = false
    /// The completions of the requests to remove the log's spare files.
    var spareRemovals: [@Sendable () -> Void] = []
    /// Whether the queue accepts no more client requests.
    var isClosed = false
  }

  private let state = Mutex(State())
  private let wake = FutexSignal()
  private let bound: Int

  init(bound: Int) { self.bound = bound }

  var count: Int { state.withLock { $0.submissions.count } }

  /// Queues a request, or returns the error. With `isSilent`, the caller must run the replica's loop or call `signal`.
  func add(_ submission: Submission, isSilent: Bool = false) -> ProposalError? {
    let refusal = state.withLock { (state) -> ProposalError? in
      if state.isClosed { return .stopped }
      if state.submissions.count >= bound { return .tooManyRequests }
      state.submissions.append(submission)
      return nil
    }
    if refusal == nil, !isSilent { wake.signal() }
    return refusal
  }

  /// Queues requests atomically, so that they form one batch. Returns the index and the error of each rejected request.
  func add(_ submissions: [Submission]) -> [(index: Int, error: ProposalError)] {
    let refusals = state.withLock { state -> [(index: Int, error: ProposalError)] in
      let room = state.isClosed ? 0 : max(0, bound - state.submissions.count)
      state.submissions.append(contentsOf: submissions.prefix(room))
      let error = state.isClosed ? ProposalError.stopped : .tooManyRequests
      return submissions.indices.dropFirst(room).map { ($0, error) }
    }
    wake.signal()
    return refusals
  }

  /// Queues a linearizable read, or returns the error. The caller must then run the replica's loop or call `signal`.
  func add(read completion: @escaping ReadCompletion) -> ProposalError? {
    state.withLock { (state) -> ProposalError? in
      if state.isClosed { return .stopped }
      if state.reads.count >= RaftLimits.raftWaitingReads { return .tooManyRequests }
      state.reads.append(completion)
      return nil
    }
  }

  /// Queues peer messages. The caller must then run the replica's loop or call `signal`. Messages beyond the size limit
  /// are dropped, which Raft treats as network loss.
  func add(_ messages: [Message]) {
    state.withLock { $0.append(messages[...]) }
  }

  var hasReads: Bool { state.withLock { !$0.reads.isEmpty } }

  /// Returns whether the queue holds only reads, and read-related messages with no newer term or commit index. A new
  /// term or a committed membership change would need a disk write.
  /// - Parameter known: the replica's term and commit index, or nil to allow no messages.
  func holdsReadsOnly(orMessagesWithin known: (term: Term, commit: LogIndex)?) -> Bool {
    state.withLock { state in
      guard state.submissions.isEmpty, state.peerEvents.isEmpty, state.flushedIndex == nil,
        !state.hasWrittenDeletions, !state.isClosed
      else { return false }
      guard let known else { return state.messages.isEmpty }
      return state.longMessages == 0 && state.newest.term <= known.term
        && state.newest.commit <= known.commit
    }
  }

  /// Queues a peer event. After `close`, a retry fails with `stopped`, because the replica thread may have exited.
  func add(_ peerEvents: PeerEvent) {
    let isClosed = state.withLock { state in
      if state.isClosed, case .again = peerEvents { return true }
      if case .snapshotArrived = peerEvents, state.messagesBeforeSnapshot == nil {
        state.messagesBeforeSnapshot = state.messages.count
      }
      state.peerEvents.append(peerEvents)
      return false
    }
    if isClosed, case .again(let submission) = peerEvents { return submission.refuse(.stopped) }
    wake.signal()
  }

  /// Notifies the replica thread that the engine has flushed up to `index`.
  func engineFlushed(through index: LogIndex) {
    state.withLock { $0.flushedIndex = max(index, $0.flushedIndex ?? .zero) }
    wake.signal()
  }

  /// Notifies the replica thread that the tombstones of a range deletion are written.
  func deletionsWritten() {
    state.withLock { $0.hasWrittenDeletions = true }
    wake.signal()
  }

  /// Queues a request to remove the log's spare files. Returns false after `close`.
  func add(spareRemoval completion: @escaping @Sendable () -> Void) -> Bool {
    let isQueued = state.withLock { state in
      if state.isClosed { return false }
      state.spareRemovals.append(completion)
      return true
    }
    wake.signal()
    return isQueued
  }

  /// Fails the requests that the replica has not taken yet, and that have therefore had no effect.
  func refuseQueued(_ error: ProposalError) {
    let (submissions, reads) = state.withLock { state in
      (exchange(&state.submissions, with: []), exchange(&state.reads, with: []))
    }
    for submission in submissions { submission.refuse(error) }
    for completion in reads { completion(.failure(error)) }
  }

  /// Rejects all later requests, and notifies the replica thread to exit.
  func close() {
    state.withLock { $0.isClosed = true }
    wake.signal()
  }

  /// Wakes the replica thread.
  func signal() { wake.signal() }

  /// Drains the queue into `contents`, swapping the buffers to reuse their memory.
  ///
  /// Messages that arrived after a snapshot stay queued for the next call. The replica handles messages first, so it
  /// would reject the entries that follow the snapshot, and the leader would send another one.
  func take(into contents: inout Contents) {
    contents.submissions.removeAll(keepingCapacity: true)
    contents.reads.removeAll(keepingCapacity: true)
    contents.messages.removeAll(keepingCapacity: true)
    contents.peerEvents.removeAll(keepingCapacity: true)
    state.withLock { state in
      swap(&state.submissions, &contents.submissions)
      swap(&state.reads, &contents.reads)
      swap(&state.messages, &contents.messages)
      swap(&state.peerEvents, &contents.peerEvents)
      state.messageBytes = 0
      state.longMessages = 0
      state.newest = (.zero, .zero)
      contents.flushedIndex = state.flushedIndex.take()
      contents.hasWrittenDeletions = state.hasWrittenDeletions
      state.hasWrittenDeletions = false
      contents.spareRemovals = exchange(&state.spareRemovals, with: [])
      contents.isClosed = state.isClosed

      if let count = state.messagesBeforeSnapshot.take(), count < contents.messages.count {
        state.append(contents.messages[count...])
        contents.messages.removeSubrange(count...)
        wake.signal()
      }
    }
  }

  /// Sleeps until a signal or the timeout. Only the replica thread may call this.
  func wait(timeoutNanoseconds: Int64?) { wake.wait(timeoutNanoseconds: timeoutNanoseconds) }
}

extension Message {
  /// Whether this is a ReadIndex or heartbeat message, which needs no disk write unless its term or commit index is
  /// new.
  var isAboutReads: Bool {
    switch content {
    case .heartbeat, .heartbeatResponse, .readRequest, .readResponse: true
    default: false
    }
  }

  fileprivate var estimatedBytes: Int {
    guard case .append(let request) = content else { return 128 }
    return request.entries.reduce(128) { $0 + $1.payload.count + 48 }
  }
}
