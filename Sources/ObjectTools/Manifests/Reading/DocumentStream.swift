internal import KeelsonDocuments
internal import KeelsonPrimitives
internal import KeelsonSerialization
internal import KeelsonStoredObjects

/// The documents of some sections of an input, one at a time.
struct DocumentStream {
  struct Rules {
    /// Whether the items of a List are documents.
    var splitsLists = true
    /// A failed `render > file` leaves an empty file, and all its objects would be pruned.
    var refusesEmptyFiles = false
    /// The budget for parsing all files once.
    var stepsMax = Int.max
  }

  private struct OpenFile {
    let name: ByteString
    let producer: InputDocument.Producer
    var reader: DocumentReader
  }

  private let sections: [InputSection]
  private let rules: Rules
  private var parsed: ArraySlice<InputDocument> = []
  private var unopened: ArraySlice<any ManifestFile> = []
  private var current: OpenFile?
  private var budget: WorkBudget
  private var closedBytes = 0

  init(of sections: [InputSection], in files: [any ManifestFile], _ rules: Rules) {
    self.sections = sections
    self.rules = rules
    unopened = files[...]
    budget = WorkBudget(.init(steps: rules.stepsMax, bytes: .max))
  }

  init(_ documents: [InputDocument]) {
    self.init(of: [], in: [], Rules())
    parsed = documents[...]
  }

  var bytesRead: Int { closedBytes + (current?.reader.bytesRead ?? 0) }

  mutating func next() throws(StoreFailure) -> InputDocument? {
    if let document = parsed.popFirst() { return document }

    while current != nil || !unopened.isEmpty {
      let document = try current == nil ? open(unopened.removeFirst()) : read()
      if let document, sections.contains(where: document.mayBelong) { return document }
    }
    return nil
  }

  /// Returns the file's error, if it cannot be opened.
  private mutating func open(_ file: any ManifestFile) -> InputDocument? {
    do throws(SourceError) {
      let source = try PeekedSource(file.open())
      if rules.refusesEmptyFiles, source.start.isEmpty {
        throw SourceError("the file is empty, so nothing is pruned; check the tool that writes it")
      }

      let reader = DocumentReader(
        source, limits: DocumentLimits(), splitsLists: rules.splitsLists,
        mentioning: sections.flatMap(\.keywords))
      current = OpenFile(
        name: file.name, producer: .init(ofFileStartingWith: source.start), reader: reader)
      return nil
    } catch {
      return InputDocument(ManifestError(file: file.name, position: nil, message: error.message))
    }
  }

  /// Returns nil at the end of the current file, and for an empty document.
  private mutating func read() throws(StoreFailure) -> InputDocument? {
    guard var file = current.take() else { return nil }
    let part = try? budget.run(or: \.self) { () throws(WorkBudget.Limit) in
      WorkBudget.charge(steps: 1_000)
      return Result { () throws(SyntaxError) in try file.reader.nextPart() }
    }

    switch part {
    case nil: throw .tooManyValues
    case .success(nil):
      closedBytes += file.reader.bytesRead
      return nil
    case .success(let part?):
      current = file
      return part.node.isNull ? nil : InputDocument(part, file: file.name, producer: file.producer)
    case .failure(let error):
      current = file
      return InputDocument(
        ManifestError(file: file.name, position: error.position, message: error.message))
    }
  }
}

/// A source whose first bytes can be inspected before it is read.
private final class PeekedSource: DocumentSource {
  let start: Bytes
  private let first: MemorySource
  private let rest: any DocumentSource

  init(_ source: any DocumentSource) throws(SourceError) {
    start = try source.read(upTo: 65_536)
    first = MemorySource(start)
    rest = source
  }

  func read(upTo count: Int) throws(SourceError) -> Bytes {
    let part = try first.read(upTo: count)
    return part.isEmpty ? try rest.read(upTo: count) : part
  }
}
