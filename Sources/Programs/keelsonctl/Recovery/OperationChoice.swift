internal import KeelsonObjectPrinting
internal import KeelsonObjectSources
internal import KeelsonOperations
internal import KeelsonPrimitives

/// Lists the last operations of people and their tools, and asks which one to undo.
enum OperationChoice {
  private static let listedMax = 10

  static func ask(
    among selection: HistoryQuery, _ filter: ChangeFilter, in source: any ObjectSource
  )
    async throws -> OperationID
  {
    var query = selection
    query.omitsControllers = true
    try await query.keepWithinRights(in: source)
    let list = try await ChangeList(query, in: source)
    try filter.check(list.changes)
    let undoable = Operation.group(list.changes, in: query.scope).filter {
      $0.id != nil && filter.matches($0)
    }
    let operations = Array(undoable.suffix(listedMax))
    if operations.isEmpty {
      throw Failure(
        .error, "the store's history has no operation that matches; --since selects a period")
    }

    // The newest one is beside the question, and has the number 1.
    let printer = ChangePrinter(.operations, filter)
    let rows = operations.enumerated().map { index, operation in
      ["\(operations.count - index)"] + printer.cells(operation).map(TerminalText.printable)
    }
    var table = TableText([""] + ChangePrinter.operationTitles)
    Output.writeError(String(table.lines(rows, withTitles: true)))
    Output.writeError("Which operation do you want to undo? [1-\(operations.count)] ")

    var lines = Input.Lines()
    let word = String(decoding: (try lines.next() ?? []).filter { $0 > 0x20 }, as: UTF8.self)
    guard let number = Int(word), (1...operations.count).contains(number),
      let id = operations[operations.count - number].id
    else { throw Failure(.error, "nothing was changed, because no operation was chosen") }
    return id
  }
}
