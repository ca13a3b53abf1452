package import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonPrimitives
internal import KeelsonRequests
package import KeelsonSerialization

// Encodes the rows of tables.
extension ResponseEncoder {
  /// A keyed hash of all that a row depends on besides its record and the time. Nil unless the
  /// response is a table in compact JSON whose rows do not contain whole objects.
  package var rowVariant: Int? {
    guard table != nil, form.encoding == .json, !form.isPretty, form.rowObject != .whole else {
      return nil
    }

    var inputs = Hasher()
    inputs.combine(apiVersion)
    inputs.combine(type.specDigest)
    inputs.combine(form)
    return inputs.finalize()
  }

  /// Encodes a row for `ListResponse`. The response must be a table.
  package func row(of record: StoredRecord) throws(APIError) -> TableRow {
    var json: Bytes = []
    let ages = try appendRow(record, to: &json)
    // The copy has no spare capacity, which a cache would hold without counting it.
    return TableRow(json: json.span.copy(json.indices), ages: WorkBudget.isExceeded ? nil : ages)
  }

  /// Appends a row, and returns what `TableWriter.appendCells` does.
  @discardableResult
  func appendRow(_ record: StoredRecord, to output: inout Bytes) throws(APIError)
    -> [TableRow.AgeCell]?
  {
    guard let table, case .table(let metadataVersion) = form.shape else {
      fatalError("only a table has rows")
    }

    output.append(contentsOf: #"{"cells":"#.utf8)
    let object = try record.object(type, in: apiVersion, readAs: table.decode(record))
    let ages = table.appendCells(object, to: &output)

    output.append(contentsOf: #","object":"#.utf8)
    switch form.rowObject {
    case .none: output.append(contentsOf: "null".utf8)
    case .metadata: try appendMetadata(record, apiVersion: metadataVersion, to: &output)
    case .whole: try appendWhole(record, includesTypeMeta: true, to: &output)
    }
    output.append(UInt8(ascii: "}"))
    return ages
  }
}
