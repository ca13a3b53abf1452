internal import Environment
internal import Primitives
internal import Raft
internal import ReplicaCore
internal import Storage
internal import Synchronization

/// What other members, or what is on its way to them, have to tell the replica thread.
enum PeerEvent: Sendable {
  case unreachable(MemberID)
  /// What was asked of the leader is to be asked again: nothing was done.
  case again(Submission)
  case forwardRefused([(number: UInt64, error: ProposalError)])
  case snapshotSent(to: MemberID, last: LogIndex?)
  /// A whole snapshot has arrived.
  case snapshotArrived(IncomingRaftSnapshot)
  case transferLeadership(to: MemberID)
  /// This member does not belong to the cluster any more, as another one says.
  case removed(by: MemberID)
}

/// What waits for the replica thread: many threads put in, one takes all.
final class SubmissionQueue: Sendable {
  typealias ReadCompletion = @Sendable (Result<Void, ProposalError>) -> Void

  private struct State {
    var submissions: [Submission] = []
    var reads: [ReadCompletion] = []
    var messages: [Message] = []
    var messageBytes = 0
    /// Messages that may need the disk.
    var longMessages = 0
    /// The latest term of a message, and the last entry that a heartbeat says to be committed.
    var newest = (term: Term.zero, commit: LogIndex.zero)
    var news: [PeerEvent] = []
    var flushedIndex: LogIndex?
    var hasWrittenDeletions = false
    var isClosed = false
  }

  /// What the replica thread finds.
  struct Contents {
    var submissions: [Submission] = []
    /// Reads that must be confirmed.
    var reads: [ReadCompletion] = []
    /// Messages of other members, in the order in which they came.
    var messages: [Message] = []
    /// What else concerns other members.
    var news: [PeerEvent] = []
    /// What the engine has flushed since the last look.
    var flushedIndex: LogIndex?
    /// Whether a deletion of many keys was written down since the last look.
    var hasWrittenDeletions = false
    /// Whether nothing more will come from clients.
    var isClosed = false
  }

  private let state = Mutex(State())
  private let wake = FutexSignal()
  private let bound: Int

  init(bound: Int) { self.bound = bound }

  /// The number of requests that wait.
  var count: Int { state.withLock { $0.submissions.count } }

  /// Queues a request, or says why not. With `isSilent` somebody who takes it must be found by the caller.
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

  /// Queues requests together, so that they make one batch; says which found no room, and why.
  func add(_ submissions: [Submission]) -> [(place: Int, error: ProposalError)] {
    let refusals = state.withLock { state -> [(place: Int, error: ProposalError)] in
      let room = state.isClosed ? 0 : max(0, bound - state.submissions.count)
      state.submissions.append(contentsOf: submissions.prefix(room))
      let error = state.isClosed ? ProposalError.stopped : .tooManyRequests
      return submissions.indices.dropFirst(room).map { ($0, error) }
    }
    wake.signal()
    return refusals
  }

  /// Queues a read that other members must confirm, or says why not. Somebody who takes it must be found by the caller.
  func add(read completion: @escaping ReadCompletion) -> ProposalError? {
    state.withLock { (state) -> ProposalError? in
      if state.isClosed { return .stopped }
      if state.reads.count >= RaftLimits.raftWaitingReads { return .tooManyRequests }
      state.reads.append(completion)
      return nil
    }
  }

  /// Queues messages of another member; somebody who takes them must be found by the caller. Beyond the bound they are
  /// dropped, which Raft takes for a network that loses them.
  func add(_ messages: [Message]) {
    state.withLock { state in
      for message in messages {
        let bytes = message.estimatedBytes
        if state.messageBytes + bytes > MemberLimits.peerInboxBytes, !state.messages.isEmpty {
          return
        }
        state.messageBytes += bytes
        state.messages.append(message)
        if !message.isAboutReads { state.longMessages += 1 }
        state.newest.term = max(state.newest.term, message.term)
        if case .heartbeat(let commit, _, _) = message.content {
          state.newest.commit = max(state.newest.commit, commit)
        }
      }
    }
  }

  /// Whether reads wait.
  var hasReads: Bool { state.withLock { !$0.reads.isEmpty } }

  /// Whether all that waits is reads, or also messages about reads that tell of no later term and of nothing newly
  /// committed: terms, and changes of the membership, are written down.
  /// - Parameter known: the replica's term and commit index; nil: there may be no messages.
  func holdsReadsOnly(orMessagesWithin known: (term: Term, commit: LogIndex)?) -> Bool {
    state.withLock { state in
      guard state.submissions.isEmpty, state.news.isEmpty, state.flushedIndex == nil,
        !state.hasWrittenDeletions, !state.isClosed
      else { return false }
      guard let known else { return state.messages.isEmpty }
      return state.longMessages == 0 && state.newest.term <= known.term
        && state.newest.commit <= known.commit
    }
  }

  /// Queues news about other members. After `close` nobody may be there any more to ask again: such a request is refused.
  func add(_ news: PeerEvent) {
    let isClosed = state.withLock { state in
      if state.isClosed, case .again = news { return true }
      state.news.append(news)
      return false
    }
    if isClosed, case .again(let submission) = news { return submission.refuse(.stopped) }
    wake.signal()
  }

  /// Tells the replica thread what the engine has flushed.
  func engineFlushed(through index: LogIndex) {
    state.withLock { $0.flushedIndex = max(index, $0.flushedIndex ?? .zero) }
    wake.signal()
  }

  /// Tells the replica thread that a deletion of many keys was written down.
  func deletionsWritten() {
    state.withLock { $0.hasWrittenDeletions = true }
    wake.signal()
  }

  /// Refuses requests from now on, and tells the replica thread to finish.
  func close() {
    state.withLock { $0.isClosed = true }
    wake.signal()
  }

  /// Has the replica thread look.
  func signal() { wake.signal() }

  /// Takes everything, leaving `contents`' old memory to fill.
  func take(into contents: inout Contents) {
    contents.submissions.removeAll(keepingCapacity: true)
    contents.reads.removeAll(keepingCapacity: true)
    contents.messages.removeAll(keepingCapacity: true)
    contents.news.removeAll(keepingCapacity: true)
    state.withLock { state in
      swap(&state.submissions, &contents.submissions)
      swap(&state.reads, &contents.reads)
      swap(&state.messages, &contents.messages)
      swap(&state.news, &contents.news)
      state.messageBytes = 0
      state.longMessages = 0
      state.newest = (.zero, .zero)
      contents.flushedIndex = state.flushedIndex.take()
      contents.hasWrittenDeletions = state.hasWrittenDeletions
      state.hasWrittenDeletions = false
      contents.isClosed = state.isClosed
    }
  }

  /// Sleeps until something is added, or for a while. For the replica thread.
  func wait(timeoutNanoseconds: Int64?) { wake.wait(timeoutNanoseconds: timeoutNanoseconds) }
}

extension Message {
  /// Whether it is about reads, or a sign of life: nothing that has to reach the disk, unless the term or what is committed
  /// is new.
  var isAboutReads: Bool {
    switch content {
    case .heartbeat, .heartbeatResponse, .readRequest, .readResponse: true
    default: false
    }
  }

  /// About how many bytes the message keeps.
  fileprivate var estimatedBytes: Int {
    guard case .append(let request) = content else { return 128 }
    return request.entries.reduce(128) { $0 + $1.payload.count + 48 }
  }
}
