internal import KeelsonAPITypes
internal import KeelsonDocuments
public import KeelsonPrimitives
internal import Synchronization

/// The changes of some objects, and a cache of them.
///
/// It lists the objects and watches them. After an interruption it resumes. If the server no longer
/// has that history (410), it lists again, and reports how the list differs from the cache. The
/// sequence ends only when its task is cancelled. Iterate it in one task at a time: the cache
/// follows that iteration, and no events are buffered.
public final class Informer<Object: KubernetesObject>: AsyncSequence, Sendable {
  public enum Event: Sendable {
    case added(Object)
    case modified(Object, old: Object)
    /// The last known state of an object that is deleted, no longer selected, or no longer decodable.
    case deleted(Object)
    /// The cache holds a complete list.
    case synced
    /// A request has failed and will be retried, or an object cannot be decoded and is skipped.
    /// The cached version of such an object is then reported as deleted.
    case failed(KubernetesError)
  }

  private let source: ResourceClient<Object>
  private let selectors: [(String, String)]
  private let cache = Mutex<[ByteString: Object]>([:])

  init(_ source: ResourceClient<Object>, selectors: [(String, String)]) {
    (self.source, self.selectors) = (source, selectors)
  }

  /// The cached objects, in no particular order.
  public var objects: [Object] { cache.withLock { Array($0.values) } }

  /// Returns a cached object. The default namespace is the informer's.
  public func object(named name: ByteString, in namespace: ByteString? = nil) -> Object? {
    cache.withLock {
      $0["\(Object.resource.isNamespaced ? namespace ?? source.namespace : "")/\(name)"]
    }
  }

  public func makeAsyncIterator() -> AsyncIterator { AsyncIterator(informer: self) }

  /// Brings a change into the cache, and returns its events. There are none if the cache had it.
  private func store(_ value: Value, isDeleted: Bool) -> [Event] {
    let key = Self.key(value.metadata)
    func remove() -> [Event] {
      cache.withLock { $0.removeValue(forKey: key) }.map { [.deleted($0)] } ?? []
    }
    if isDeleted { return remove() }
    do {
      let object = try Object.decoded(value)
      guard let old = cache.withLock({ $0.updateValue(object, forKey: key) }) else {
        return [.added(object)]
      }
      let isKnown = old.metadata.resourceVersion == object.metadata.resourceVersion
      return isKnown ? [] : [.modified(object, old: old)]
    } catch { return [.failed(error)] + remove() }
  }

  private static func key(_ metadata: ObjectMeta) -> ByteString {
    "\(metadata.namespace)/\(metadata.name)"
  }

  public struct AsyncIterator: AsyncIteratorProtocol {
    private let informer: Informer
    /// The rest of a list, after the objects that it lacks.
    private var listed: ArraySlice<(Value, isDeleted: Bool)>?
    /// The remaining events of the last change.
    private var events: ArraySlice<Event> = []
    /// Where the watch resumes; nil if a list is needed.
    private var resourceVersion: ByteString?
    private var watch: WatchRequest?
    private var watchStart = ContinuousClock.now
    /// The number of consecutive requests that made no progress.
    private var failures = 0

    fileprivate init(informer: Informer) { self.informer = informer }

    public mutating func next(isolation: isolated (any Actor)?) async -> Event? {
      while !Task.isCancelled {
        do { if let event = try await step() { return event } } catch {
          watch = nil
          failures += 1
          // 504 means that the server is behind the version, as it can be after a restore.
          if error.status == 410 || error.status == 504 { resourceVersion = nil }
          return Task.isCancelled ? nil : .failed(error)
        }
      }
      return nil
    }

    private mutating func step() async throws(KubernetesError) -> Event? {
      if let event = events.popFirst() { return event }
      if let (value, isDeleted) = listed?.popFirst() {
        events = informer.store(value, isDeleted: isDeleted)[...]
        return events.popFirst()
      }
      if listed.take() != nil { return .synced }
      guard let watch else {
        try await connect()
        return nil
      }

      guard let event = try await watch.next(), let object = event.object else {
        self.watch = nil
        failures = watchStart.duration(to: .now) < .seconds(1) ? failures + 1 : 0
        return nil
      }
      (resourceVersion, failures) = (object.metadata.resourceVersion, 0)
      if event.type == "BOOKMARK" { return nil }
      events = informer.store(object, isDeleted: event.type == "DELETED")[...]
      return events.popFirst()
    }

    private mutating func connect() async throws(KubernetesError) {
      if failures > 0 {
        let limit = 100 << Swift.min(failures, 7)
        do { try await Task.sleep(for: .milliseconds(Int.random(in: limit / 2...limit))) } catch {
          return
        }
      }
      let source = informer.source
      guard let resourceVersion else {
        let (items, version) = try await source.pages(informer.selectors)
        let uids = Set(items.map(\.metadata.uid))
        let gone = informer.objects.map(\.metadata).filter { !uids.contains($0.uid) }
        listed = ArraySlice(
          gone.map { (.object(["metadata": $0.raw]), true) } + items.map { ($0, false) })
        self.resourceVersion = version
        return
      }

      let options = [
        ("watch", "true"), ("allowWatchBookmarks", "true"),
        ("resourceVersion", String(resourceVersion)),
        ("timeoutSeconds", "\(KubernetesClient.watchSeconds)"),
      ]
      watch = WatchRequest(
        try source.path(), query: informer.selectors + options, over: source.client.connection)
      watchStart = .now
    }
  }
}
