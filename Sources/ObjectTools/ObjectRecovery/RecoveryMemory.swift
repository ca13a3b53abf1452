package import KeelsonMemory
internal import KeelsonPrimitives
package import KeelsonSerialization

/// What an undo or a recovery notes in a member's ledger, before it keeps more. The factors are measured.
extension MemoryLedger {
  /// Notes a record that a search keeps until it reads a later one of the same key.
  package static func hold(found record: StoredRecord) throws(MemoryShortage) {
    try current.get()?.hold(512 + 2 * record.value.count, for: record.key)
  }

  /// Notes one of a key's versions, all of which are kept.
  static func hold(version record: StoredRecord) throws(MemoryShortage) {
    let name = [record.key.hashValue, record.modRevision.hashValue]
    try current.get()?.hold(256 + record.value.count, for: name)
  }

  /// Notes an object that is planned and written.
  static func hold(target record: StoredRecord) throws(MemoryShortage) {
    try current.get()?.hold(4_096 + 5 * record.value.count, for: record.key)
  }
}
