internal import KeelsonDocuments
internal import KeelsonKinds
internal import KeelsonPrimitives

/// The JSON of one row of a `Table`. A later response can use it again, and only formats its ages anew.
package struct TableRow: Sendable {
  /// A cell that consists of the time since `start`, which is in seconds since 1970.
  struct AgeCell {
    let range: Range<Int>
    let start: Int64
  }

  let json: Bytes
  /// Nil if the row is valid only for the response that has encoded it.
  let ages: [AgeCell]?

  package var isReusable: Bool { ages != nil }

  package var byteCount: Int { json.count + (ages?.count ?? 0) * MemoryLayout<AgeCell>.stride }

  /// Appends the row as it is at the time of `context`.
  func append(in context: CellContext, to output: inout Bytes) {
    var copied = 0
    for age in ages ?? [] {
      output += json[copied..<age.range.lowerBound]
      output += Value.string(context.age(since: age.start)).goJSON
      copied = age.range.upperBound
    }
    output += json[copied...]
  }
}
