import Foundation
import KeelsonClientHistory
import KeelsonPrimitives
import KeelsonProcessHarness
import Synchronization

/// Reads, updates and watches ConfigMaps, and records this as operations on their keys in the store. So one history covers both
/// APIs.
final class ConfigMapClient: Sendable {
  private enum Observation {
    case listed(Revision)
    case changed(RevisionHistory.Change, Revision)
    case bookmark(Revision)
  }

  private struct State {
    var observations: [Observation] = []
    var writeCount = 0
    var eventCount = 0
  }

  private static let namePrefix = "torture-"
  /// The prefix of the keys of this client's ConfigMaps.
  static let keyPrefix = key(namePrefix)

  private let api: ConfigMapAPI
  private let history: History
  private let state = Mutex(State())

  init(api: ConfigMapAPI, history: History) {
    self.api = api
    self.history = history
  }

  var writeCount: Int { state.withLock { $0.writeCount } }
  var eventCount: Int { state.withLock { $0.eventCount } }

  private static func key(_ name: String) -> Bytes {
    Bytes("/registry/configmaps/default/\(name)".utf8)
  }

  /// Values are written in brackets, so that they can be found in the stored protobuf without decoding it.
  static func value(inStored bytes: Data) -> Bytes {
    guard let start = bytes.range(of: Data("<<<".utf8))?.upperBound else { return [] }
    return Bytes(bytes[start...].prefix { $0 != UInt8(ascii: ">") })
  }

  private static func value(of object: ConfigMapAPI.Object) -> Bytes {
    value(inStored: Data((object.data?["value"] ?? "").utf8))
  }

  // MARK: Writing

  /// Reads at one member and updates at another, until the task is cancelled.
  func write(seed: UInt64) async {
    var random = SeededGenerator(seed: seed)
    while !Task.isCancelled {
      let name = Self.namePrefix + "\(Int.random(in: 0..<3, using: &random))"
      guard let modified = try? await read(name, at: api.machines.randomElement(using: &random)!)
      else {
        try? await Task.sleep(for: .milliseconds(50))
        continue
      }
      await update(name, ifModifiedAt: modified, at: api.machines.randomElement(using: &random)!)
      try? await Task.sleep(for: .milliseconds(150))
    }
  }

  /// Returns the resource version of the ConfigMap, or zero if it does not exist.
  private func read(_ name: String, at index: Int) async throws -> Revision {
    let begin = history.now
    let list = try await api.list(at: index, name: name)
    let version = list.items?.first.map {
      RevisionHistory.Version(value: Self.value(of: $0), modified: $0.revision)
    }
    history.add(
      ClientOperation(
        .read(Self.key(name)), begin: begin, end: history.now,
        outcome: .read(version, at: list.revision)))
    return version?.modified ?? .zero
  }

  private func update(_ name: String, ifModifiedAt modified: Revision, at index: Int) async {
    let value = history.nextValue()
    let object = ConfigMapAPI.Object(
      metadata: .init(name: name, resourceVersion: modified == .zero ? nil : "\(modified)"),
      data: ["value": "<<<\(value)>"])
    let action = ClientOperation.Action.write(
      Self.key(name), value: Bytes(value.utf8), ifModifiedAt: modified)
    let begin = history.now
    do {
      let revision = try await api.write(object, at: index).revision
      history.add(
        ClientOperation(action, begin: begin, end: history.now, outcome: .written(at: revision)))
      state.withLock { $0.writeCount += 1 }
    } catch {
      // Even a conflict leaves the result unknown, because the connection pool may have sent the request twice.
      history.add(failed: action, begin: begin, error)
    }
  }

  // MARK: Watching

  /// Watches at one member after the other, and lists again after a compaction, until the task is cancelled.
  func watch(seed: UInt64) async {
    var random = SeededGenerator(seed: seed)
    var position: Revision?
    while !Task.isCancelled {
      let index = api.machines.randomElement(using: &random)!
      do {
        if let revision = position {
          position = record(try await api.watch(at: index, after: revision), after: revision)
        } else {
          let revision = try await api.list(at: index, name: "none").revision
          state.withLock { $0.observations.append(.listed(revision)) }
          position = revision
        }
      } catch {
        if (error as? ConfigMapAPI.StatusError)?.status == 410 { position = nil }
      }
      try? await Task.sleep(for: .milliseconds(50))
    }
  }

  /// Returns the revision at which the watch continues, or nil if that has been compacted.
  private func record(_ events: [ConfigMapAPI.Event], after start: Revision) -> Revision? {
    state.withLock { state in
      var position = start
      for event in events {
        let object = event.object
        if event.type == "ERROR" { return object.code == 410 ? nil : position }
        position = object.revision
        if event.type == "BOOKMARK" {
          state.observations.append(.bookmark(position))
        } else if let name = object.metadata.name, name.hasPrefix(Self.namePrefix) {
          let change = RevisionHistory.Change(key: Self.key(name), value: Self.value(of: object))
          state.observations.append(.changed(change, position))
          state.eventCount += 1
        }
      }
      return position
    }
  }

  /// Checks that the watch got every change once and in order.
  func watchViolations(in history: RevisionHistory) -> [Violation] {
    var checker = WatchChecker(after: .zero, from: Self.keyPrefix, end: Self.keyPrefix + [0xff])
    var found: [Violation?] = []
    for observation in state.withLock({ $0.observations }) {
      switch observation {
      case .listed(let revision): checker.begin(after: revision)
      case .changed(let change, let revision):
        found.append(checker.take(change, at: revision, in: history))
      case .bookmark(let revision): found.append(checker.take(progressAt: revision, in: history))
      }
    }
    return found.compactMap { $0.map { Violation(.watch, "the Kubernetes watch: \($0.detail)") } }
  }
}
