internal import Dispatch
public import KeelsonEncryption
internal import KeelsonKubernetesRuntime
internal import KeelsonMVCC
public import KeelsonMember
package import KeelsonPrimitives
internal import KeelsonReplicaCore
internal import Synchronization

/// Keeps a member's encryption in step with its configuration file, its KMS plugins, and the other members.
///
/// `@unchecked Sendable`: its state is confined to `queue`.
public final class EncryptionMonitor: @unchecked Sendable {
  /// The errors that last at the end of a poll.
  package struct Failures: Sendable {
    package var mismatch: ByteString?
    package var kms: ByteString?
    package var reload: ByteString?
    /// Why the cluster's record or credentials cannot be written.
    package var write: ByteString?
  }

  private struct Inputs: Equatable {
    var generation: Int
    var writers: [EncryptionRecord.Writer]
    var members: Set<ByteString>
    var revisions: [Revision]
  }

  private let encryption: StorageEncryption
  private let member: Member
  private let reloads: Bool
  private let log: @Sendable (MemberNotice) -> Void
  private let queue = DispatchQueue(label: "keelson-keys")
  /// The file's contents that are in effect, and those of the last poll.
  private var text: (loaded: Bytes, polled: Bytes)
  /// The inputs with which `reconcile` last had nothing left to do.
  private var settled: Inputs?
  /// The keys that have passed the check before. If their KMS plugin rejects a value now, it has a problem of its own.
  private var verified: EncryptionKeys?
  private var failures = Failures()

  /// - Parameter reloads: whether changes of the configuration file take effect.
  public init(
    _ encryption: StorageEncryption, of member: Member, reloads: Bool,
    log: @escaping @Sendable (MemberNotice) -> Void
  ) {
    (self.encryption, self.member, self.reloads, self.log) = (encryption, member, reloads, log)
    text = (encryption.initialText, encryption.initialText)
  }

  /// Runs all checks once. Call it before the Kubernetes API is served, and then every second.
  package func poll() async -> Failures {
    await withCheckedContinuation { continuation in
      queue.async {
        let notice = self.reloads ? self.encryption.path.flatMap(self.reload) : nil
        self.encryption.refresh()
        let outages = self.encryption.keys?.outages.map(\.description).joined(separator: "; ")
        self.failures.kms = outages == "" ? nil : outages
        self.reconcile(self.encryption.keys ?? .none)
        // Operators wait for this line before `kube reencrypt`, which checks the cluster's record.
        if let notice { self.log(notice) }
        continuation.resume(returning: self.failures)
      }
    }
  }

  private func read(_ key: Bytes) throws(EncryptionError) -> Record? {
    do throws(StoreError) {
      return try member.store.range(RangeOperation(KeyRange(key))).records.first
    } catch {
      throw EncryptionError(.wouldBlock, "the store cannot be read: \(error)")
    }
  }

  // MARK: Reloading

  /// Returns the line to log if new keys have taken effect.
  private func reload(_ path: ByteString) -> MemberNotice? {
    do throws(EncryptionError) {
      let new = try EncryptionKeys.text(of: path)
      // A file that is still being written differs between two polls.
      defer { text.polled = new }
      if new == text.loaded { failures.reload = nil }
      guard new != text.loaded, new == text.polled else { return nil }
      let current = encryption.keys ?? .none
      let keys = try EncryptionKeys(new, path: path, replacing: current)
      try keys.checkResources()
      keys.refresh()
      if let outage = keys.outages.first(where: { !current.outages.contains($0) }) { throw outage }
      // Keys that work are not replaced by keys that do not.
      if encryption.mismatch == nil { try check(keys) }
      encryption.replace(with: keys)
      (text.loaded, failures.reload) = (new, nil)
      return MemberNotice(
        .information, "the encryption configuration is reloaded",
        [.init("file", path), .init("writing", keys.writers.text)])
    } catch {
      failures.reload = error.description
      return nil
    }
  }

  /// Throws unless `keys` read what the cluster writes, and its credentials.
  private func check(_ keys: EncryptionKeys) throws(EncryptionError) {
    if let record = try read(EncryptionRecord.key) {
      try EncryptionRecord(record.value).checkReading(with: keys)
    }
    for key in ResourcePattern.credentialKeys {
      guard let record = try read(key) else { continue }
      do throws(EncryptionError) { _ = try keys.decrypt(record.value, at: key) } catch {
        throw EncryptionError(error.kind, "\(ByteString(decoding: key)): \(error)")
      }
    }
  }

  // MARK: The cluster's record

  private func reconcile(_ keys: EncryptionKeys) {
    let revisions = ([EncryptionRecord.key] + ResourcePattern.credentialKeys).map {
      member.store.get($0, in: $0.indices).record?.revision.main ?? .zero
    }
    let inputs = Inputs(
      generation: encryption.generation, writers: keys.writers,
      members: Set(member.members.map { "\($0.id)" }), revisions: revisions)
    if inputs == settled { return }
    do throws(EncryptionError) { try check(keys) } catch {
      // An outage says nothing about the configuration.
      guard error.kind == .configuration || error.kind == .kmsRejected && verified !== keys else {
        return
      }
      encryption.setMismatch(
        "this member's encryption configuration does not fit the cluster's: \(error)")
      failures.mismatch = error.description
      return
    }
    verified = keys
    encryption.setMismatch(nil)
    (failures.mismatch, failures.write) = (nil, nil)
    do {
      if encryption.path != nil {
        // A write can conflict with that of each other member that reloads at the same time.
        for _ in inputs.members where try publish(keys, among: inputs.members) { break }
        for key in ResourcePattern.credentialKeys where keys.encrypts(key) {
          try encryptCredential(at: key, keys)
        }
      }
      settled = inputs
    } catch { failures.write = "\(error)" }
  }

  /// Records this member's write keys if they have changed, or a member has left. Members that differ during a rotation do not
  /// overwrite each other. Returns false after a conflict.
  private func publish(_ keys: EncryptionKeys, among current: Set<ByteString>) throws -> Bool {
    let (stored, id) = (try read(EncryptionRecord.key), member.id.description)
    let old = try stored.map { try EncryptionRecord($0.value) }
    var record = EncryptionRecord(keys)
    record.members = old?.members.filter { current.contains($0.key) } ?? [:]
    record.members[ByteString(id)] = record.writers
    if old?.members == record.members { return true }
    // The record may have changed since it was checked.
    try old?.checkReading(with: keys)
    return try write(record.encoded, at: EncryptionRecord.key, replacing: stored)
  }

  /// Encrypts a credential that is in clear text. Only `kube reencrypt` changes its key or decrypts it.
  private func encryptCredential(at key: Bytes, _ keys: EncryptionKeys) throws {
    guard let stored = try read(key) else { return }
    let value = stored.value
    guard !EncryptionKeys.isEncrypted(value.span),
      try write(keys.encrypt(value, at: key), at: key, replacing: stored)
    else { return }
    log(
      MemberNotice(
        .warning,
        "a credential is encrypted now, but history and earlier backups have it in clear text",
        [
          .init("key", String(decoding: key, as: UTF8.self)),
          .init("advice", "rotate it (docs/access/respond-to-a-leak.md)"),
        ]))
  }

  /// Writes a key unless it has changed, and returns whether it did. After a conflict, the next poll sees a new revision.
  private func write(_ value: Bytes, at key: Bytes, replacing old: Record?) throws(ProposalError)
    -> Bool
  {
    var transaction = TransactionOperation()
    transaction.comparisons = [
      Comparison(KeyRange(key), .equal, .modRevision(old?.revision.main.rawValue ?? 0))
    ]
    transaction.success = [.put(PutOperation(key: key, value: value))]
    let outcome = Mutex<Result<CommandResult, ProposalError>>(.failure(.stopped))
    let done = DispatchSemaphore(value: 0)
    member.propose(.store(.transaction(transaction)), by: member.administrator) { result, _ in
      outcome.withLock { $0 = result }
      done.signal()
    }
    done.wait()
    guard case .store(.transaction(let result)) = try outcome.withLock({ $0 }).get() else {
      return false
    }
    return result.succeeded
  }
}
