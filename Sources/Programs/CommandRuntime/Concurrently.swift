/// Runs `body` for all items concurrently, and returns the results in the items' order.
package func concurrently<Item: Sendable, Result: Sendable>(
  _ items: [Item], _ body: @escaping @Sendable (Item) async -> Result
) async -> [Result] {
  await withTaskGroup(of: (Int, Result).self) { group in
    for (index, item) in items.enumerated() {
      group.addTask { (index, await body(item)) }
    }
    var results: [Int: Result] = [:]
    for await (index, result) in group { results[index] = result }
    return items.indices.compactMap { results[$0] }
  }
}
