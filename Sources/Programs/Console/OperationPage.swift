internal import KeelsonDocuments
internal import KeelsonOperations
internal import KeelsonPrimitives
internal import KeelsonRequests

/// Consecutive pages of a member's timeline, as one page of operations.
struct OperationPage {
  /// Newest first.
  private var pages: [Value]
  private let scope: OperationScope

  /// Reads until it has as many changes as the parameter `changes` asks for, and on to a boundary
  /// between pages that no operation crosses. The other parameters are those of the history API.
  static func read(
    _ query: QueryParameters, from history: ([(String, String)]) async throws -> ConsoleAPI.Response
  ) async throws -> ConsoleAPI.Response {
    let wanted = query["changes"].flatMap { Int($0) } ?? 1
    let filter = query.all.map { (String($0.name), String($0.value)) }
      .filter { $0.0 != "before" && $0.0 != "changes" }
    let scope = OperationScope(namespace: query["namespace"], resource: query["resource"])

    var kept = OperationPage(pages: [], scope: scope)
    var before = query["before"].map { String($0) } ?? ""
    while kept.pages.count < ConsoleLimits.historyPages {
      let response = try await history(
        filter + [("before", before), ("complete", "true"), ("traits", "true")])
      guard response.status == 200 else { return response }

      let longer = OperationPage(pages: kept.pages + [response.body], scope: scope)
      if let boundary = Int64(before), !kept.pages.isEmpty, kept.changes.count >= wanted,
        !longer.hasOperation(across: Revision(boundary))
      {
        break
      }
      kept = longer
      guard let next = response.body["before"]?.integerValue else { break }
      before = String(next)
    }
    return (200, kept.value)
  }

  private var items: [Value] { pages.flatMap { $0.list("items") } }

  /// Oldest first.
  private var changes: [StoreChange] {
    items.reversed().flatMap { item in item.list("changes").map { StoreChange($0, in: item) } }
  }

  private func hasOperation(across boundary: Revision) -> Bool {
    Operation.group(changes, in: scope).contains {
      $0.first.revision < boundary && boundary <= $0.last.revision
    }
  }

  /// The oldest page says where the history continues.
  private var value: Value {
    let unlisted = items.filter {
      $0["tooLarge"] != nil || $0.number("count") != $0.list("changes").count
    }
    let leftOut = pages.reduce(0) { $0 + $1.number("controllerChanges") }
    return (pages.last ?? .emptyObject)
      .with("items", .array(Operation.group(changes, in: scope).reversed().map(\.value)))
      .with("revision", pages.first?["revision"])
      .with("controllerChanges", .integer(leftOut))
      .with("gap", pages.compactMap { $0["gap"] }.first)
      .with("omitted", pages.compactMap { $0["omitted"] }.first)
      .with("unlisted", .array(unlisted.map { .integer($0.number("revision")) }))
  }
}
