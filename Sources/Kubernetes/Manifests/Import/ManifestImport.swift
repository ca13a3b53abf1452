public import APIMachinery
public import Documents
internal import Primitives
internal import Registry
public import Serialization

/// Applies files of manifests directly to a store.
///
/// Files are streamed once per `ImportPass`, so their order does not matter and memory does not grow with their size.
/// Invalid objects are skipped, and the others are written concurrently. Each object is written in one transaction, so
/// rerunning an interrupted import reaches the same state.
public struct ManifestImport<Store: WritableObjectStore> {
  /// The number of times that each file is read.
  public static var readings: Int { ImportPass.allCases.count }

  public struct Options: Sendable {
    /// The namespace for objects without one. If set, objects in other namespaces are rejected; if nil, it is
    /// `default`.
    public var namespace: String?
    public var isDryRun = false
    /// Whether `imported` events include a diff.
    public var showsDifferences = false
    public var validation = ValidationMode.strict
    public var concurrency = 16
    /// If set, previously applied objects that match this selector and are not in the files are deleted.
    public var prune: LabelSelector?
    public var limits = DocumentLimits()

    public init() {}
  }

  public enum Event: Sendable {
    /// An object was applied. `difference` is empty unless `showsDifferences` is set.
    case imported(Manifest, ImportAction, difference: String)
    /// An object was not applied, or a file could not be read.
    case failed(ManifestError)
    case warned(ManifestError)
    case pruned(String)
    /// The total bytes read over all passes.
    case progressed(bytes: Int)
  }

  public struct Summary: Hashable, Sendable {
    public var created = 0
    public var configured = 0
    public var unchanged = 0
    /// The number of pruned objects; nil if pruning was not requested.
    public var pruned: Int?
    /// The number of objects and files with errors.
    public var failed = 0

    public var objects: Int { created + configured + unchanged + failed + (pruned ?? 0) }

    /// The summary, such as `3 created, 1 configured, 0 unchanged, 0 failed`.
    public var text: String {
      "\(created) created, \(configured) configured, \(unchanged) unchanged, "
        + (pruned.map { "\($0) pruned, " } ?? "") + "\(failed) failed"
    }
  }

  private let store: Store
  private let objects: ObjectImport<Store>
  private let objectReader: ObjectReader<Store>
  private let options: Options
  private var checker: ManifestChecker
  private var recordCache: ImportRecordCache<Store>
  /// The writer of Services; nil until first needed, and `.some(nil)` if the store defines no ClusterIP range.
  private var services: ServiceWriter<Store>??
  private var applied: AppliedSet?
  private var summary = Summary()
  private var hasLoadedCRDs = false
  private var hasImportedCRDs = false
  private var bytesRead = 0
  private var failure: StoreFailure?

  /// Creates an import. `now` returns seconds since 1970, and `random` supplies the bits of UIDs.
  public init(
    into store: Store, options: Options = Options(), now: @escaping @Sendable () -> Int64,
    random: @escaping @Sendable () -> UInt64
  ) {
    self.store = store
    objects = ObjectImport(
      store: store, isDryRun: options.isDryRun, showsDifferences: options.showsDifferences,
      now: now, random: random)
    objectReader = ObjectReader(store)
    self.options = options
    checker = ManifestChecker(
      table: .kubernetes, defaultNamespace: options.namespace ?? "default",
      requiresNamespace: options.namespace != nil, mode: options.validation)
    recordCache = ImportRecordCache(store, now: now)
    if options.prune != nil { applied = AppliedSet() }
  }

  /// Imports all files, and calls `report` for each object and error in order. Throws on a store failure that would
  /// affect every object.
  public mutating func run(
    _ files: [any ManifestFile], report: (Event) -> Void
  ) async throws(StoreFailure) -> Summary {
    for pass in ImportPass.allCases {
      // Namespaces and CRDs are written one at a time, because later objects depend on them.
      let concurrency = pass == .namespacesAndCRDs ? 1 : options.concurrency
      recordCache.beginPass()
      var queue = ImportQueue(objects, concurrency: concurrency)
      await withTaskGroup(of: ImportQueue<Store>.Finished.self) { group in
        for file in files where failure == nil {
          await read(file, pass, &queue, &group, report)
        }
        while failure == nil, !queue.isEmpty { await advance(&queue, &group, report) }
        group.cancelAll()
      }
      if let failure { throw failure }
      if hasImportedCRDs {
        // Custom resources are written with the stored CRD, which may differ from its manifest.
        (hasImportedCRDs, hasLoadedCRDs) = (false, false)
        try await loadCRDs()
      }
    }
    if let selector = options.prune {
      summary.pruned = 0
      // Failed input may contain objects that must be kept, and empty input is what a failed
      // renderer leaves in a pipe.
      if summary.failed == 0, summary.objects > 0 { try await prune(selector, report) }
    }
    return summary
  }

  private mutating func read(
    _ file: any ManifestFile, _ pass: ImportPass, _ queue: inout ImportQueue<Store>,
    _ group: inout TaskGroup<ImportQueue<Store>.Finished>, _ report: (Event) -> Void
  ) async {
    func fail(_ position: Position?, _ message: String) {
      guard pass == .remaining else { return }
      queue.add([ManifestError(file: file.name, position: position, message: message)])
    }
    var reader: DocumentReader
    do throws(SourceError) {
      reader = DocumentReader(
        try file.open(), limits: options.limits, splitsLists: true,
        mentioning: pass.keywords)
    } catch {
      return fail(nil, error.message)
    }
    let before = bytesRead
    while failure == nil {
      do throws(SyntaxError) {
        guard let part = try reader.nextPart() else { break }
        do throws(StoreFailure) {
          for outcome in try await outcomes(of: part, in: file, pass) {
            await take(outcome, pass, &queue, &group, report)
          }
        } catch {
          failure = error
        }
      } catch {
        fail(error.position, error.message)
      }
      settleNext(&queue, report)
      if bytesRead / 65_536 != (before + reader.bytesRead) / 65_536 {
        report(.progressed(bytes: before + reader.bytesRead))
      }
      bytesRead = before + reader.bytesRead
    }
  }

  /// Checks a document. The stored CRDs are loaded when the first unknown kind appears.
  private mutating func outcomes(
    of part: DocumentPart, in file: any ManifestFile, _ pass: ImportPass
  ) async throws(StoreFailure) -> [ManifestChecker.Outcome] {
    let outcomes = checker.check(part, file: file.name)
    guard pass == .remaining, !hasLoadedCRDs,
      outcomes.contains(where: { if case .unknown = $0 { true } else { false } })
    else { return outcomes }
    try await loadCRDs()
    return checker.check(part, file: file.name)
  }

  private mutating func loadCRDs() async throws(StoreFailure) {
    if hasLoadedCRDs { return }
    hasLoadedCRDs = true
    for crd in try await objectReader.definitions() { checker.define(crd) }
  }

  private mutating func take(
    _ outcome: ManifestChecker.Outcome, _ pass: ImportPass, _ queue: inout ImportQueue<Store>,
    _ group: inout TaskGroup<ImportQueue<Store>.Finished>, _ report: (Event) -> Void
  ) async {
    switch outcome {
    case .manifest(let manifest, let warnings):
      guard ImportPass(of: manifest) == pass else { return }
      queue.add(warnings: warnings)
      while failure == nil, queue.mustWait(manifest) { await advance(&queue, &group, report) }
      if failure != nil { return }
      do throws(WriteFailure) {
        var write = try request(manifest)
        let records = try await admissionRecords(for: &write)
        applied?.insert(manifest)
        if write.needsAllocator, case .some(.some) = services {
          queue.start(manifest, .init(write: write, others: records), &group)
        } else {
          queue.start(manifest, write, among: records, &group)
        }
      } catch {
        if !isFinal(error) { queue.add(manifest.errorMessages(about: error)) }
        return
      }
      // Later documents may use the kind or namespace that this one creates.
      if pass == .namespacesAndCRDs {
        while failure == nil, !queue.isEmpty { await advance(&queue, &group, report) }
      }
    case .errors(let errors, let manifest):
      guard pass == .remaining else { return }
      var all = errors
      if let manifest {
        let positions = Set(errors.map(\.position))
        // For custom resources, server-side validation repeats the same errors in other words.
        all += await furtherErrors(in: manifest)
          .filter { !manifest.type.isCustom || !positions.contains($0.position) }
      }
      queue.add(all.sorted { $0.position ?? .start < $1.position ?? .start })
    case .unknown(let error):
      if pass == .remaining { queue.add([error]) }
    }
  }

  private func request(_ manifest: Manifest) throws(WriteFailure) -> WriteRequest {
    do throws(APIError) { return try objects.request(manifest, checker.table) } catch {
      throw .rejected(error)
    }
  }

  private mutating func admissionRecords(
    for write: inout WriteRequest
  ) async throws(WriteFailure) -> [Bytes: StoredRecord] {
    do throws(StoreFailure) {
      let records = try await recordCache.admissionRecords(for: &write)
      if write.needsKinds {
        try await loadCRDs()
        write.kinds = checker.table
      }
      if write.needsAllocator, services == nil {
        services = .some(
          try await store.allocator().map { ServiceWriter(store: store, allocator: $0) })
      }
      return records
    } catch {
      throw .store(error)
    }
  }

  /// Returns the additional errors that an API server would report for an object that is already invalid.
  private mutating func furtherErrors(in manifest: Manifest) async -> [ManifestError] {
    guard var write = try? request(manifest),
      let records = try? await recordCache.admissionRecords(for: &write)
    else { return [] }
    do throws(APIError) {
      _ = try write.plan(nil, records)
      return []
    } catch {
      return error.reason == "Invalid" ? manifest.errorMessages(about: .rejected(error)) : []
    }
  }

  /// Records a store failure that would affect every object, and returns whether the import must stop.
  private mutating func isFinal(_ error: WriteFailure) -> Bool {
    guard case .store(let error) = error, error.isFinal else { return false }
    failure = failure ?? error
    return true
  }

  /// Waits for one task, and reports the results that are next in order.
  private mutating func advance(
    _ queue: inout ImportQueue<Store>, _ group: inout TaskGroup<ImportQueue<Store>.Finished>,
    _ report: (Event) -> Void
  ) async {
    queue.sendIfIdle(&group)
    if let finished = await group.next(), case (let ticket, var service)? = queue.take(finished) {
      do throws(WriteFailure) {
        guard let step = try await services??.plan(&service) else {
          fatalError("a Service needs allocation, but there is no allocator")
        }
        queue.proceed(ticket, service, step, &group)
      } catch {
        queue.finish(ticket, .failure(error))
      }
    }
    settleNext(&queue, report)
  }

  private mutating func settleNext(_ queue: inout ImportQueue<Store>, _ report: (Event) -> Void) {
    while let slot = queue.takeNext() {
      switch slot {
      case .done(let manifest, let outcome): settle(manifest, outcome, report)
      case .warned(let warnings): for warning in warnings { report(.warned(warning)) }
      case .rejected(let errors):
        summary.failed += 1
        for error in errors { report(.failed(error)) }
      }
    }
  }

  private mutating func settle(
    _ manifest: Manifest, _ outcome: ImportQueue<Store>.Outcome, _ report: (Event) -> Void
  ) {
    switch outcome {
    case .success(let result):
      if manifest.isCRD, options.isDryRun {
        checker.define(manifest.object)
      } else if manifest.isCRD {
        hasImportedCRDs = true
      }
      if options.isDryRun, ImportPass(of: manifest) != .remaining, let after = result.after {
        recordCache.addDryRunObject(
          after, at: manifest.type.key(namespace: manifest.namespace, name: manifest.name))
      }
      switch result.action {
      case .created: summary.created += 1
      case .configured: summary.configured += 1
      case .unchanged: summary.unchanged += 1
      }
      if !result.isTracked { report(.warned(manifest.untracked)) }
      for warning in result.warnings { report(.warned(manifest.warning(warning))) }
      report(
        .imported(
          manifest, result.action,
          difference: options.showsDifferences ? ObjectDifference.text(manifest, result) : ""))
    case .failure(let error):
      if isFinal(error) { return }
      summary.failed += 1
      for error in manifest.errorMessages(about: error) { report(.failed(error)) }
    }
  }

  private mutating func prune(
    _ selector: LabelSelector, _ report: (Event) -> Void
  ) async throws(StoreFailure) {
    guard let applied else { return }
    var deletion = ObjectDeletion(in: store, now: objects.now, policies: recordCache.policies)
    deletion.isDryRun = options.isDryRun
    let pruning = ObjectPruning(
      store: store, selector: selector, applied: applied, deletion: deletion)
    var table = checker.table
    if !hasLoadedCRDs {
      for crd in try await objectReader.definitions() { table.define(crd) }
    }
    for type in table.types.reversed() {
      for outcome in try await pruning.prune(type) {
        switch outcome {
        case .success(let title):
          summary.pruned = (summary.pruned ?? 0) + 1
          report(.pruned(title))
        case .failure(let error):
          summary.failed += 1
          report(.failed(error))
        }
      }
    }
  }
}
