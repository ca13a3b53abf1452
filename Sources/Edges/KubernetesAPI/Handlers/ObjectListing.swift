internal import APIMachinery
internal import Encoding
internal import HTTPTransport
internal import MVCC
internal import Member
internal import Primitives
internal import Requests

/// Answers a list: objects of one kind as they are at one revision.
///
/// Records are read and written down by a reader thread, piece by piece as the client takes them.
final class ObjectListing: Sendable {
  private let call: KubernetesCall
  private let options: ListOptions
  private let writer: ResponseEncoder
  private let prefix: Bytes
  private let converter: RecordConverter?

  /// Pages of more objects take longer to be written down than others should wait.
  private static let longPageObjects: Int64 = 1_000

  init(_ call: KubernetesCall, _ path: ObjectPath, _ type: ResourceType) throws(APIError) {
    self.call = call
    let version = path.resource.version
    options = try ListOptions(call.query, type, version: version, path: path)
    try call.chooseForm(for: .list, isCustom: type.isCustom)
    writer = ResponseEncoder(type, version: version, form: call.form)
    prefix = type.prefix(namespace: path.namespace)
    converter = RecordConverter(type, version: version, for: call)
    call.restart = options.start?.inNewestState
  }

  func start() {
    let read: @Sendable () -> Void = {
      self.call.onReaderThread(in: .bulk, isLong: self.hasLongPage || self.countsMany) {
        self.read()
      }
    }
    switch options.state {
    case .newest: call.afterReadBarrier(read)
    case .notOlderThan(let asked), .exactly(let asked): call.afterReaching(asked, read)
    }
  }

  /// A list without a limit is read and written down in turns, which are short.
  private var hasLongPage: Bool { options.limit > Self.longPageObjects }

  /// Whether very many objects have to be counted first, as they were at an older revision.
  private var countsMany: Bool {
    guard case .exactly(let asked) = options.state else { return false }
    var operation = RangeOperation(keys)
    operation.revision = asked
    return call.context.member.store.estimatedCost(of: operation) > ReaderThreads.longCountKeys
  }

  private var keys: KeyRange {
    var keys = KeyRange.prefix(prefix)
    if let start = options.start { keys.key = start.key(prefix: prefix) }
    return keys
  }

  private func read() {
    do throws(APIError) {
      var operation = RangeOperation(keys)
      switch options.state {
      case .newest: break
      case .notOlderThan(let asked): try check(asked)
      case .exactly(let asked):
        try check(asked)
        if asked < call.context.oldestReadableRevision {
          throw APIError(reading: .compacted, goesOn: options.start != nil)
        }
        operation.revision = asked
      }
      let cursor: RangeCursor
      do throws(StoreError) {
        cursor = try call.context.member.store.cursor(operation)
      } catch {
        throw APIError(reading: error, goesOn: options.start != nil)
      }
      let source = RecordSource(.store(cursor), converter)
      if options.limit > 0 {
        PieceStream(
          call, PagePieces(source, count: cursor.count, options, prefix: prefix, writer),
          isLong: hasLongPage
        ).start()
      } else {
        PieceStream(call, ListPieces(source, options.selector, writer)).start()
      }
    } catch {
      call.refuse(error)
    }
  }

  private func check(_ asked: Revision) throws(APIError) {
    let current = call.context.member.store.currentRevision
    if asked > current { throw .tooLargeRevision(asked, current: current) }
  }
}
