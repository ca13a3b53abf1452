internal import APIMachinery
internal import Encoding
internal import MVCC
internal import Member
internal import Primitives
internal import Requests

/// Serves `list`: the objects of a resource at one revision.
///
/// Reader threads read and encode the objects in chunks, as fast as the client receives them.
final class ListHandler: Sendable {
  private let call: KubernetesCall
  private let options: ListOptions
  private let writer: ResponseEncoder
  private let prefix: Bytes
  private let converter: RecordConverter?

  /// The page limit above which encoding a page is scheduled as slow work, apart from short reads.
  private static let longPageObjects: Int64 = 1_000

  init(_ call: KubernetesCall, _ path: ObjectPath, _ type: ResourceType) throws(APIError) {
    self.call = call
    let version = path.resource.version
    options = try ListOptions(call.query, type, version: version, path: path)
    try call.negotiateFormat(for: .list, isCustom: type.isCustom)
    writer = ResponseEncoder(type, version: version, form: call.form)
    prefix = type.prefix(namespace: path.namespace)
    converter = RecordConverter(type, version: version, for: call)
    call.restart = options.start?.atLatestRevision
  }

  func start() {
    let read: @Sendable () -> Void = {
      self.call.onReaderThread(in: .bulk, isLong: self.hasLongPage || self.countsMany) {
        self.read()
      }
    }
    switch options.consistency {
    case .newest: call.afterReadBarrier(read)
    case .notOlderThan(let requested), .exactly(let requested): call.afterReaching(requested, read)
    }
  }

  /// Whether the requested page is large enough to be slow to encode. A list without a limit is streamed in small
  /// chunks instead.
  private var hasLongPage: Bool { options.limit > Self.longPageObjects }

  /// Whether the list must first count very many keys at a past revision, which is slow.
  private var countsMany: Bool {
    guard case .exactly(let requested) = options.consistency else { return false }
    var operation = RangeOperation(keys)
    operation.revision = requested
    return call.context.member.store.estimatedCost(of: operation) > SizeThreshold.longCountKeys
  }

  private var keys: KeyRange {
    var keys = KeyRange.prefix(prefix)
    if let start = options.start { keys.key = start.key(prefix: prefix) }
    return keys
  }

  private func read() {
    do throws(APIError) {
      var operation = RangeOperation(keys)
      switch options.consistency {
      case .newest: break
      case .notOlderThan(let requested): try check(requested)
      case .exactly(let requested):
        try check(requested)
        if requested < call.context.oldestReadableRevision {
          throw APIError(reading: .compacted, isContinuation: options.start != nil)
        }
        operation.revision = requested
      }
      let cursor: RangeCursor
      do throws(StoreError) {
        cursor = try call.context.member.store.cursor(operation)
      } catch {
        throw APIError(reading: error, isContinuation: options.start != nil)
      }
      try call.checkCRD()
      let source = RecordSource(.store(cursor), converter)
      if options.limit > 0 {
        ChunkedResponse(
          call, PageChunks(source, count: cursor.count, options, prefix: prefix, writer),
          isLong: hasLongPage
        ).start()
      } else {
        ChunkedResponse(call, ListChunks(source, options.selector, writer)).start()
      }
    } catch {
      call.reject(error)
    }
  }

  private func check(_ requested: Revision) throws(APIError) {
    let current = call.context.member.store.currentRevision
    if requested > current { throw .tooLargeRevision(requested, current: current) }
  }
}
