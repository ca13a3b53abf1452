public import KeelsonAPIMachinery
public import KeelsonEncoding
public import KeelsonPrimitives
internal import KeelsonSerialization

extension ResponseEncoder {
  /// Encodes the response to a committed write. `revision` is ignored if nothing changed.
  public func responseBody(_ plan: WritePlan, at revision: Revision) throws(APIError) -> Bytes {
    if var record = plan.unchanged {
      // The record is written again if it has an old encryption key.
      record.modRevision = revision
      return try responseBody(record)
    }
    // If the object was stored in the requested version, encoding from the stored bytes is faster.
    if let stored, stored.typeIndex == typeIndex, let bytes = plan.writtenObject(type) {
      var record = StoredRecord(key: [], value: bytes, modRevision: revision)
      if let body = try? responseBody(record) { return body }
      // A partial update can have copied damaged bytes. Only that error needs the key.
      record.key = plan.key(type)
      return try responseBody(record)
    }
    return try responseBody(plan.response(at: revision))
  }
}
