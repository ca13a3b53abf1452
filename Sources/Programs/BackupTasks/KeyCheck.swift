internal import KeelsonCommandRuntime
internal import KeelsonEncryption
internal import KeelsonMVCC
internal import KeelsonMember
internal import KeelsonObjectPrinting
internal import KeelsonPrimitives
internal import KeelsonSerialization
internal import KeelsonSnapshotFile

/// Tests an EncryptionConfiguration on the records of a backup, as a restored member would use it.
final class KeyCheck {
  private let keys: EncryptionKeys
  /// Why the newest value of each key cannot be read.
  private var unreadable: [Bytes: ByteString] = [:]
  /// Each failing call of a KMS plugin may take seconds, so the first ends the calls.
  private var kmsFailure: EncryptionError?
  /// Whether a value of this `--etcd-prefix` is encrypted.
  private(set) var isEncrypted = false
  /// The first key with an encrypted value that belongs to another `--etcd-prefix`.
  private var foreignKey: Bytes?
  /// Set if `inspecting` has ended a restore, which reports errors of its source as damage.
  private(set) var failure: Failure?

  private static let reasonsShown = 5
  private static let ownPrefix = Bytes("/keelson/".utf8)

  init(_ keys: EncryptionKeys) {
    self.keys = keys
  }

  var isReadable: Bool { unreadable.isEmpty }

  /// Adds the next record, in revision order. The reader of the backup reports a damaged one.
  func add(_ record: SnapshotRecord) {
    if isEncrypted, !keys.isConfigured { return }
    guard let decoded = try? Record.decode(revision: record.revision, stored: record.stored) else {
      return
    }
    let key = decoded.key
    guard keys.prefix.owns(key) else {
      let value = decoded.value
      let isInternal = key.starts(with: Self.ownPrefix) && !key.starts(with: ApplySetKeys.prefix)
      if foreignKey == nil, !isInternal, EncryptionKeys.isEncrypted(value.span) {
        foreignKey = key
      }
      return
    }
    unreadable[key] = record.isTombstone ? nil : reason(notToRead: decoded.value, at: key)
  }

  private func reason(notToRead value: Bytes, at key: Bytes) -> ByteString? {
    let isCiphertext = EncryptionKeys.isEncrypted(value.span)
    isEncrypted = isEncrypted || isCiphertext
    guard keys.isConfigured else { return nil }
    do throws(EncryptionError) {
      if key == EncryptionRecord.key {
        if kmsFailure == nil { try EncryptionRecord(value).checkReading(with: keys) }
      } else if keys.mayChange(value.span) {
        _ = try keys.decrypt(value, at: key, mayBlock: kmsFailure == nil)
      }
      return nil
    } catch {
      if error.kind == .kmsUnavailable { kmsFailure = error }
      return (error.kind == .wouldBlock ? kmsFailure ?? error : error).description
    }
  }

  /// Describes what the keys cannot read in the state so far. Nil if they read all of it.
  var problem: String? {
    if isReadable { return nil }
    let groups = Dictionary(grouping: unreadable, by: \.value).sorted { $0.key < $1.key }
    let lines = groups.prefix(Self.reasonsShown).map { reason, values in
      let first = values.map { ByteString(decoding: $0.key) }.min() ?? ""
      let others = values.count > 1 ? " and \(values.count - 1) more" : ""
      let line: ByteString = "\(first)\(others): \(reason)"
      return "\n  \(TerminalText.printable(line))"
    }
    return "the encryption keys cannot read \(counted(unreadable.count, "value")):" + lines.joined()
  }

  /// Describes the encrypted values that were left out, if there are any.
  var omission: String? {
    guard let foreignKey else { return nil }
    let key = TerminalText.printable(ByteString(decoding: foreignKey))
    return "encrypted values such as \(key) were not tested; --etcd-prefix selects them"
  }

  /// Says whether keys were tested. Nil if the backup needs none.
  var summary: String? {
    if keys.isConfigured, let omission { return "warning: \(omission)\n" }
    guard isEncrypted || foreignKey != nil else { return nil }
    return keys.isConfigured
      ? "the encryption keys read all values\n"
      : "warning: the data is encrypted at rest, and no keys were tested;"
        + " --encryption-provider-config tests them\n"
  }

  /// Returns a source that fails after its last record, unless the keys read the restored state.
  func inspecting(_ source: RestoreSource) -> RestoreSource {
    var inspected = source
    inspected.forEachRecord = { [self] body in
      try source.forEachRecord { record in
        add(record)
        return try body(record)
      }
      guard let problem else { return }
      let refusal = Failure(
        .error,
        "\(problem)\nNothing was restored. Add the missing keys to the file: a member's machine may"
          + " have a newer one. --skip-key-check restores without them. In a pod, set"
          + " KEELSONCTL_SKIP_KEY_CHECK=true instead.")
      failure = refusal
      throw refusal
    }
    return inspected
  }
}
