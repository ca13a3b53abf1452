import KeelsonEngine
import KeelsonMVCC
import KeelsonPrimitives
import Testing

@Suite("The authors of revisions")
struct StoreAuthorTests {
  private func apply(_ command: StoreCommand, by user: ByteString, to step: SteppedStore) throws {
    let index = step.store.appliedIndex.next
    _ = try step.store.apply(command, at: index, by: ChangeAuthor(user: user)).get()
    step.store.finishBatch(appliedIndex: index)
  }

  private func authors(of step: SteppedStore, limit: Int = .max) throws -> [String] {
    try step.store.authors(in: Revision(1)...step.store.currentRevision, limit: limit).map {
      "\($0.revision) \($0.author)"
    }
  }

  private func puts(_ keys: String..., isBatch: Bool = false) -> StoreCommand {
    var transaction = TransactionOperation()
    transaction.success = keys.map { .put(SteppedStore.put($0, "v")) }
    transaction.isBatch = isBatch
    return .transaction(transaction)
  }

  @Test("are found newest first, in memory and in the engine, and change no hash")
  func lookUp() throws {
    var (step, plain) = (try SteppedStore(), try SteppedStore())
    try apply(puts("a", "b", isBatch: true), by: "ann", to: step)
    try step.put("lease", "v")
    try apply(puts(), by: "idle", to: step)
    try step.store.writeToEngine()
    try step.reopen()
    try apply(puts("a"), by: "bob", to: step)

    #expect(try authors(of: step) == ["5 bob", "3 ann", "2 ann"])
    #expect(try authors(of: step, limit: 2) == ["5 bob", "3 ann"])
    #expect(try step.store.author(of: Revision(4)) == nil)

    try plain.reopen()
    for key in ["a", "b", "lease", "a"] { try plain.put(key, "v") }
    #expect(try step.store.hashKV().hash == plain.store.hashKV().hash)
  }

  @Test("last until the last record of their revision is purged")
  func purge() throws {
    var step = try SteppedStore()
    try apply(puts("a", "b"), by: "ann", to: step)
    try apply(puts("a"), by: "bob", to: step)
    try apply(puts("a"), by: "eve", to: step)
    func compact() throws {
      try step.apply(.compact(step.store.currentRevision))
      try step.compactAll()
      try step.store.purgeAll()
      try step.reopen()
    }

    try compact()
    #expect(try authors(of: step) == ["4 eve", "2 ann"])
    try step.put("b", "unattributed")
    try compact()
    #expect(try authors(of: step) == ["4 eve"])
  }

  @Test("have names of a bounded length")
  func longNames() {
    let long = ByteString(repeating: "x", count: 10_000)
    let author = ChangeAuthor(user: long, impersonator: "ann", manager: long)
    #expect(author.user.utf8.count == ChangeAuthor.authorNameBytes)
    #expect(author.involves("ann"))
  }
}
