internal import ArgumentParser
internal import KeelsonAPIMachinery
internal import KeelsonArchive
internal import KeelsonClient
internal import KeelsonEncryption
internal import KeelsonObjectPrinting
internal import KeelsonPrimitives
internal import KeelsonSerialization
internal import KeelsonSourceClients

struct KubeReencrypt: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "reencrypt",
    abstract: "Rewrites objects under the current key, and says which old keys are still needed.",
    usage: "keelsonctl kube reencrypt --encryption-provider-config <file> [options]",
    discussion: """
      Run it when all members write with the new key. It rewrites each value that has another \
      key, including the cluster's own keys, without changing the object. You can interrupt it, \
      and run it again. If a value cannot be rewritten, the exit code is 1.

      It then looks for old keys in the store's history, and in the backups of --backup-target and \
      --snapshot, which it reads completely.

      Example:
        keelsonctl kube reencrypt --encryption-provider-config encryption.yaml
        keelsonctl kube reencrypt --encryption-provider-config encryption.yaml \\
          --dry-run --backup-target s3://backups/prod
      """)

  @Flag(help: "Only count and report.")
  var dryRun = false

  @Option(
    valueName: "file", help: "Also look for old keys in this snapshot file; may be repeated.",
    completion: .file())
  var snapshot: [String] = []

  @OptionGroup var archive: ArchiveOptions

  @Argument(help: .hidden)
  var words: [String] = []

  @OptionGroup var encryption: EncryptionOptions

  @OptionGroup(title: "Global options") var global: ConnectionOptions

  /// The number of values that are read at once, and written concurrently.
  private static let pageRecords = 100
  private static let attemptsMax = 8
  private static let errorsShown = 20

  func run() async throws {
    try words.require(count: 0, or: "kube reencrypt command takes no arguments")
    let keys = try encryption.keys()
    if !keys.isConfigured {
      throw Failure.badArguments("kube reencrypt command needs --encryption-provider-config")
    }
    guard keys.outages.isEmpty else {
      throw Failure(.error, "the current KMS key is not known")
    }
    let hasTarget = archive.target != nil || ArchiveOptions.configuredTarget != nil
    var target = hasTarget ? try archive.open() : nil
    let store = try await KeelsonStore(global, keys, for: .unconfirmed)
    do {
      try await check(keys.writers, in: store)
      let failures = try await rewriteAll(in: store)
      var usage = KeyUsage(keys)
      try await usage.addStore(store.client)
      // The local archive has old values too. If it cannot be read here, the report says so.
      if !hasTarget { target = await archive.localArchive(of: store.client) }
      if let target { try usage.add(target, only: archive.timelineID()) }
      for path in snapshot { try usage.add(snapshot: ByteString(path)) }
      Output.write(usage.report)
      if !dryRun { Output.writeError(KeyUsage.reminder) }
      if failures > 0 { throw Failure(.error, "\(counted(failures, "value")) cannot be rewritten") }
    } catch let failure as StoreFailure { throw Failure(.error, failure.message) }
  }

  /// Checks that no member still writes with another key, which would undo the work.
  private func check(_ writers: [EncryptionRecord.Writer], in store: KeelsonStore) async throws {
    guard store.keys.prefix.isStandard, let record = try await store.writing.record() else {
      return
    }
    if record.members.isEmpty {
      throw Failure(
        .error,
        "no member has --encryption-provider-config, so none could read the result; restart the members with that flag first"
      )
    }
    for member in try await store.client.members().members {
      guard let theirs = record.members["\(member.member)"], theirs != writers else {
        continue
      }
      throw Failure(
        .error,
        "the member \(member.name) writes with other keys than this configuration. Update its file, or wait until it has noticed the change"
          + "\n  member: \(TerminalText.printable(theirs.text))\n  here:   \(TerminalText.printable(writers.text))"
      )
    }
  }

  /// Returns the number of values that could not be rewritten.
  private func rewriteAll(in store: KeelsonStore) async throws -> Int {
    let meter = ProgressMeter(logsProgress: true)
    var (scanned, total, stale, failures) = (0, 0, 0, 0)
    for prefix in store.keys.prefix.ranges {
      var request = RangeRequest(.prefix(prefix))
      request.limit = Int64(Self.pageRecords)
      while true {
        let page: RangeResponse
        do throws(KeelsonError) { page = try await store.client.range(request) } catch {
          // Apply sets need root. The report names them as not checked.
          if error.code == .permissionDenied, prefix.starts(with: ApplySetKeys.prefix) { break }
          throw error
        }
        total = scanned + Int(page.count)
        scanned += page.records.count
        let covered = page.records.filter {
          store.keys.prefix.owns($0.key) && store.keys.covers($0.key)
        }
        for result in await concurrently(
          covered, { [dryRun] in await Self.rewrite($0, in: store, isDryRun: dryRun) })
        {
          switch result {
          case .success(let wasStale): stale += wasStale ? 1 : 0
          case .failure(let failure):
            meter.clear()
            if failure.isFinal { throw failure }
            failures += 1
            if failures <= Self.errorsShown {
              Output.writeError(TerminalText.printable(failure.message) + "\n")
            }
          }
        }
        meter.show("\(scanned) of about \(total) values checked, \(stale) with another key")
        guard page.hasMore, let last = page.records.last else { break }
        request.keys.key = last.key + [0]
      }
    }
    meter.clear()
    Output.write("\(counted(stale, "value")) \(dryRun ? "would be " : "")rewritten\n")
    return failures
  }

  /// Rewrites a value if it has another key, and returns whether it had. A concurrent write is never overwritten.
  private static func rewrite(_ first: KeyValue, in store: KeelsonStore, isDryRun: Bool) async
    -> Result<Bool, StoreFailure>
  {
    var (record, failure) = (first, StoreFailure("it keeps changing", isFinal: false))
    do {
      for _ in 0..<attemptsMax {
        let decrypted = try store.keys.decrypt(record.value, at: record.key)
        if !decrypted.isStale || isDryRun { return .success(decrypted.isStale) }
        let key = store.keys.prefix.canonical(record.key)
        var put = PutRequest(
          record.key, try await store.writing.encrypted(decrypted.value, at: key))
        put.keepsLease = true
        var transaction = Transaction()
        transaction.conditions = [.modified(record.key, .equal, record.modRevision)]
        transaction.success = [.put(put)]
        transaction.purpose = .maintenance
        if try await commit(transaction, with: store.client) { return .success(true) }
        guard let newer = try await store.client.get(record.key) else { return .success(false) }
        record = newer
      }
    } catch let error as KeelsonError
      where error.code == .permissionDenied && first.key.starts(with: ApplySetKeys.prefix)
    {
      failure = StoreFailure("only root may rewrite an apply set", isFinal: false)
    } catch {
      failure =
        error as? StoreFailure ?? (error as? KeelsonError).map(StoreFailure.init)
        ?? StoreFailure("\(error)", isFinal: false)
    }
    failure.message = "\(String(decoding: record.key, as: UTF8.self)): \(failure.message)"
    return .failure(failure)
  }

  /// Returns whether the conditions held. Members store values above `--max-request-bytes`, which a
  /// client can write only in a batch.
  private static func commit(_ transaction: Transaction, with client: StoreClient) async throws
    -> Bool
  {
    let refusal: KeelsonError
    do throws(KeelsonError) { return try await client.commit(transaction).succeeded } catch {
      refusal = error
    }
    // The size limits of the client and of the server both have this code.
    guard refusal.code == .invalidArgument else { throw refusal }

    do throws(KeelsonError) { return try await client.commit(batch: transaction).succeeded } catch {
      let lacksBatches = error.code == .unimplemented || error.code == .failedPrecondition
      if lacksBatches { throw refusal }
      throw error
    }
  }
}
