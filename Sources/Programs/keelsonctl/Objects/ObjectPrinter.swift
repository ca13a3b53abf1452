internal import KeelsonDocuments
internal import KeelsonObjectPrinting
internal import KeelsonPrimitives
internal import KeelsonSerialization
internal import KeelsonStoredObjects

/// Prints objects in the requested format as they arrive from the store.
///
/// JSONPath templates and sorting need all objects in memory, and fail beyond `heldBytesMax`.
struct ObjectPrinter {
  struct Options {
    var style: OutputStyle
    var table: TableStyle
    var showsTitles = true
    /// How objects are wrapped in JSON and YAML.
    var form = ListPrinter.Form.list
    var keepsManagedFields = false
    /// The sort order within a kind.
    var order: ObjectOrder?
    /// Whether the first column shows the watch event type.
    var showsEvents = false
  }

  /// The maximum total size of the buffered values.
  private static let heldBytesMax = 64 << 20

  private let options: Options
  private var table: TablePrinter
  private var list: ListPrinter
  private var held: [StoredObject] = []
  private var heldBytes = 0
  private(set) var count = 0
  /// The number of objects that could not be decoded.
  private(set) var unreadable = 0

  init(_ options: Options) {
    self.options = options
    var columns: CustomColumns?
    if case .columns(let own) = options.style { columns = own }
    table = TablePrinter(
      options.table, columns: columns, showsTitles: options.showsTitles,
      showsEvents: options.showsEvents)
    var isJSON = false
    if case .json = options.style { isJSON = true }
    list = ListPrinter(isJSON: isJSON, form: options.form)
  }

  /// Adds the next object of the current type, in key order.
  mutating func add(_ object: StoredObject) throws(Failure) {
    if options.order != nil || needsAll { try hold(object) } else { try write(object) }
  }

  /// Marks the end of the current type's objects, and sorts them if requested.
  mutating func endType() throws(Failure) {
    guard let order = options.order else { return }
    let sorted: [StoredObject]
    do throws(SelectionError) {
      sorted = try order.sorted(held)
    } catch {
      throw Failure(.error, error.message)
    }
    if needsAll {
      ordered += sorted
    } else {
      for object in sorted { try write(object) }
    }
    held = []
  }

  private var ordered: [StoredObject] = []

  mutating func finish() throws(Failure) {
    switch options.style {
    case .table, .columns: table.finish()
    case .json, .yaml: list.finish()
    case .name: break
    case .jsonPath, .jsonPathAsJSON:
      let objects = (ordered + held).compactMap { shown($0) }
      if case .one = options.form {
        if let object = objects.first { try evaluate(object) }
      } else {
        try evaluate(ListPrinter.list(of: objects))
      }
    }
  }

  /// Prints the object of one watch event.
  mutating func add(_ object: StoredObject, event: String) throws(Failure) {
    if needsAll {
      if let value = shown(object) { try evaluate(value) }
    } else {
      try write(object, event: event)
    }
  }

  /// Prints the table rows that are buffered for column alignment.
  mutating func flush() { table.flush() }

  /// Whether the output is a table, for which an empty result is reported on standard error.
  var isTable: Bool { options.style.isTable }

  /// Whether all objects are needed before any can be printed.
  private var needsAll: Bool {
    switch options.style {
    case .jsonPath, .jsonPathAsJSON: true
    case .table, .name, .json, .yaml, .columns: false
    }
  }

  private mutating func hold(_ object: StoredObject) throws(Failure) {
    heldBytes += object.byteCount
    guard heldBytes <= Self.heldBytesMax else {
      throw Failure(
        .error,
        "the objects are more than the \(Self.heldBytesMax >> 20) MiB that can be held for a"
          + " template or for sorting: name a namespace or a selector, or print them one by one with -o json"
      )
    }
    held.append(object)
  }

  private mutating func write(_ object: StoredObject, event: String = "") throws(Failure) {
    do throws(SelectionError) {
      switch options.style {
      case .table: try table.add(object, nil, event: ByteString(event))
      case .columns:
        guard let value = shown(object) else { return }
        try table.add(object, value, event: ByteString(event))
      case .name: Output.write(TerminalText.printable(object.title) + "\n")
      case .json, .yaml:
        guard let value = shown(object) else { return }
        list.add(value)
      case .jsonPath, .jsonPathAsJSON: return
      }
      count += 1
    } catch {
      throw Failure(.error, error.message)
    }
  }

  private mutating func evaluate(_ value: Value) throws(Failure) {
    do throws(SelectionError) {
      switch options.style {
      case .jsonPath(let path): Output.write(try path.render(value))
      case .jsonPathAsJSON(let path): Output.write(try path.renderJSON(value))
      case .table, .name, .json, .yaml, .columns: return
      }
      count += 1
    } catch {
      throw Failure(.error, error.message)
    }
  }

  /// Returns the value to print. If the object cannot be decoded, prints an error and returns nil.
  private mutating func shown(_ object: StoredObject) -> Value? {
    guard let value = object.stored.object else {
      unreadable += 1
      let key = TerminalText.printable(String(decoding: object.key, as: UTF8.self))
      Output.writeError("\(key) is \(object.stored.name) and cannot be shown\n")
      return nil
    }
    return options.keepsManagedFields ? value : value.withoutManagedFields
  }
}
