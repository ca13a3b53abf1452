internal import APIMachinery
internal import Admission
internal import Kinds
internal import Primitives
internal import Registry
internal import Serialization

/// Objects on their way into the store: several at a time, no key twice at a time, reported in the order in which they
/// came.
struct ImportQueue<Store: WritableObjectStore> {
  /// What became of an object.
  typealias Outcome = Result<ImportResult, WriteFailure>

  /// What is reported in its turn.
  enum Slot {
    case done(Manifest, Outcome)
    case warned([ManifestError])
    /// All that is wrong with one object or file.
    case rejected([ManifestError])
  }

  /// An object under way.
  struct Ticket: Sendable {
    fileprivate var index: Int
    fileprivate var key: Bytes
    fileprivate var manifest: Manifest
  }

  /// An object that is about to be written.
  struct Item: Sendable {
    fileprivate var ticket: Ticket
    var write: WriteRequest
    /// The records that it goes by.
    var others: [Bytes: StoredRecord]
  }

  /// What a task hands back.
  enum Finished: Sendable {
    case completed([(Ticket, Outcome)])
    /// A service whose turn it is to take addresses.
    case needsAllocation(Ticket, ServiceWriter<Store>.Service)
  }

  private let objects: ObjectImport<Store>
  private let concurrency: Int
  private var busy: Set<Bytes> = []
  private var waiting: [Int: Slot] = [:]
  private var nextIndex = 0
  private var nextReport = 0
  /// Tasks under way.
  private var tasks = 0
  /// Objects for the next task.
  private var batch: [Item] = []
  /// Whether the last object that was applied was there already: files are applied as a whole, so the next one probably is,
  /// too.
  private var expectsObjects = false

  init(_ objects: ObjectImport<Store>, concurrency: Int) {
    self.objects = objects
    self.concurrency = max(1, concurrency)
  }

  /// Whether all that was put in has been reported.
  var isEmpty: Bool { nextReport == nextIndex }

  /// Objects that one task writes, one after the other: few of a short import, so that all tasks have some.
  private var batchSize: Int { min(8, 1 + nextIndex / (8 * concurrency)) }

  /// Whether an object must wait for another to finish.
  func mustWait(_ manifest: Manifest) -> Bool {
    let needsTask = batch.count + 1 >= batchSize || manifest.type.strategy.allocatesAddresses
    return needsTask && tasks >= concurrency
      || nextIndex - nextReport >= 4 * concurrency * batchSize
      || busy.contains(manifest.type.key(namespace: manifest.namespace, name: manifest.name))
  }

  /// Has an object written, together with others.
  /// - Parameter others: the records that it goes by.
  mutating func start(
    _ manifest: Manifest, _ write: WriteRequest, among others: [Bytes: StoredRecord],
    _ group: inout TaskGroup<Finished>
  ) {
    batch.append(Item(ticket: ticket(manifest, write.key), write: write, others: others))
    if batch.count >= batchSize { send(&group) }
  }

  /// Begins to write the objects that have been gathered, if nothing else is under way that could be waited for.
  mutating func sendIfIdle(_ group: inout TaskGroup<Finished>) {
    if tasks == 0, !batch.isEmpty { send(&group) }
  }

  private mutating func send(_ group: inout TaskGroup<Finished>) {
    let items = batch
    batch = []
    tasks += 1
    group.addTask { [objects, areExpected = expectsObjects] in
      let outcomes = await objects.apply(items, areExpected: areExpected)
      return .completed(Array(zip(items.map(\.ticket), outcomes)))
    }
  }

  private mutating func ticket(_ manifest: Manifest, _ key: Bytes) -> Ticket {
    busy.insert(key)
    defer { nextIndex += 1 }
    return Ticket(index: nextIndex, key: key, manifest: manifest)
  }

  /// Puts what is wrong with an object or a file in its place between the others.
  mutating func add(_ errors: [ManifestError]) { add(.rejected(errors)) }

  /// Puts what was tolerated in its place in front of the object.
  mutating func add(warnings: [ManifestError]) {
    if !warnings.isEmpty { add(.warned(warnings)) }
  }

  private mutating func add(_ slot: Slot) {
    waiting[nextIndex] = slot
    nextIndex += 1
  }

  /// Takes in what a task hands back.
  /// - Returns: a service whose turn it is to take addresses.
  mutating func take(_ finished: Finished) -> (Ticket, ServiceWriter<Store>.Service)? {
    tasks -= 1
    switch finished {
    case .completed(let outcomes):
      for (ticket, outcome) in outcomes { finish(ticket, outcome) }
      return nil
    case .needsAllocation(let ticket, let service): return (ticket, service)
    }
  }

  /// Takes in what became of an object.
  mutating func finish(_ ticket: Ticket, _ outcome: Outcome) {
    busy.remove(ticket.key)
    if case .success(let result) = outcome { expectsObjects = result.action != .created }
    waiting[ticket.index] = .done(ticket.manifest, outcome)
  }

  /// What is next in order; nil if it is not done yet, or if there is nothing.
  mutating func takeNext() -> Slot? {
    guard let slot = waiting.removeValue(forKey: nextReport) else { return nil }
    nextReport += 1
    return slot
  }

  // MARK: Services

  /// Begins to write a service that may take addresses: what is there has to be known before its turn comes.
  mutating func start(
    _ manifest: Manifest, _ service: ServiceWriter<Store>.Service,
    _ group: inout TaskGroup<Finished>
  ) {
    let ticket = ticket(manifest, service.write.key)
    tasks += 1
    group.addTask { [store = objects.store] in
      var service = service
      do throws(StoreFailure) { service.current = try await store.record(ticket.key) } catch {
        return .completed([(ticket, .failure(.store(error)))])
      }
      return .needsAllocation(ticket, service)
    }
  }

  /// Goes on with a service that has been planned.
  mutating func proceed(
    _ ticket: Ticket, _ service: ServiceWriter<Store>.Service, _ step: ServiceWriter<Store>.Step,
    _ group: inout TaskGroup<Finished>
  ) {
    let (plan, transaction): (WritePlan, RecordTransaction)
    switch step {
    case .done(let done): return finish(ticket, objects.outcome(of: done, service.write))
    case .commit(let planned, let changes): (plan, transaction) = (planned, changes)
    }
    tasks += 1
    group.addTask { [objects] in
      var service = service
      do throws(StoreFailure) {
        switch try await objects.store.commit(transaction) {
        case .written(let revision):
          let done = DirectWriter<Store>.Done(
            plan: plan, former: service.current, revision: revision)
          return .completed([(ticket, objects.outcome(of: done, service.write))])
        case .conflict(let record):
          service.current = record
          service.attempts += 1
          return .needsAllocation(ticket, service)
        }
      } catch {
        return .completed([(ticket, .failure(.store(error)))])
      }
    }
  }
}
