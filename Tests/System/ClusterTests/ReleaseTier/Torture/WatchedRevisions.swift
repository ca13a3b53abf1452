import Foundation
import KeelsonClientHistory
import KeelsonEtcdProtocol
import KeelsonPrimitives
import KeelsonProcessHarness
import Synchronization

/// What each revision wrote, according to etcd watches on all keys. The watches move from member to member, and each of them is
/// checked against what the others have recorded.
final class WatchedRevisions: Sendable {
  private struct State {
    var history = RevisionHistory()
    var violation: Violation?
  }

  private static let responsesPerConnection = 100
  private let state = Mutex(State())

  var history: RevisionHistory { state.withLock { $0.history } }
  var last: Int64 { state.withLock { $0.history.last.rawValue } }
  /// The first violation that a watch has found.
  var violation: Violation? { state.withLock { $0.violation } }

  /// Skips the revisions up to `base`, which a restore has compacted. No watch may be running.
  func begin(after base: Int64) {
    state.withLock { $0.history = RevisionHistory(after: Revision(base)) }
  }

  /// Runs one watch until the task is cancelled.
  func watch(_ nodes: [Node], seed: UInt64) async {
    var random = SeededGenerator(seed: seed)
    var checker = WatchChecker(after: history.base)
    while !Task.isCancelled {
      try? await follow(nodes.randomElement(using: &random)!, &checker)
      try? await Task.sleep(for: .milliseconds(50))
    }
  }

  private func follow(_ node: Node, _ checker: inout WatchChecker) async throws {
    let watch = try await node.client(connectSeconds: 1).watches()
    checker.reconnect()
    let start = checker.last.next.rawValue
    try await watch.create {
      $0.key = Data([0])
      $0.rangeEnd = Data([0])
      $0.startRevision = start
    }
    for count in 0..<Self.responsesPerConnection {
      if count % 20 == 0 { try await watch.requestProgress() }
      let response = try await watch.next(seconds: 3)
      if response.compactRevision >= start {
        return checker.begin(after: Revision(response.compactRevision))
      }
      if response.canceled { return }
      if !response.created { record(response, from: node.name, &checker) }
    }
  }

  private func record(
    _ response: Etcdserverpb_WatchResponse, from member: String, _ checker: inout WatchChecker
  ) {
    let events = response.events.map { (Revision($0.kv.modRevision), Self.change($0)) }
    let revisions = Dictionary(grouping: events, by: \.0).sorted { $0.key < $1.key }
    state.withLock { state in
      var found: [Violation?] = []
      for (revision, events) in revisions {
        found.append(state.history.add(events.map(\.1), at: revision, of: "the store"))
      }
      for (revision, change) in events {
        found.append(checker.take(change, at: revision, in: state.history))
      }
      if events.isEmpty {
        found.append(
          checker.take(progressAt: Revision(response.header.revision), in: state.history))
      }
      guard state.violation == nil, let first = found.compactMap({ $0 }).first else { return }
      state.violation = Violation(first.property, "a watch at \(member): \(first.detail)")
    }
  }

  /// Reduces a stored value to the unique one that its client recorded.
  private static func change(_ event: Mvccpb_Event) -> RevisionHistory.Change {
    let key = Bytes(event.kv.key)
    let stored = event.kv.value
    let value: Bytes? =
      if event.type == .delete {
        nil
      } else if key.starts(with: ConfigMapClient.keyPrefix) {
        ConfigMapClient.value(inStored: stored)
      } else if key.first == UInt8(ascii: "/") {
        // The members' controllers write these keys, and may repeat a value.
        key + Bytes(" \(event.kv.modRevision) \(CRC32C.checksum(Bytes(stored)))".utf8)
      } else {
        Bytes(stored.prefix { $0 != 0 })
      }
    return RevisionHistory.Change(key: key, value: value)
  }
}
