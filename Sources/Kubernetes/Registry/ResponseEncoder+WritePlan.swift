public import APIMachinery
public import Encoding
public import Primitives
internal import Serialization

extension ResponseEncoder {
  /// Encodes the response to a committed write. `revision` is ignored if nothing changed.
  public func responseBody(_ plan: WritePlan, at revision: Revision) throws(APIError) -> Bytes {
    // If the object was stored in the requested version, encoding from the stored bytes is faster.
    if let stored, stored.typeIndex == typeIndex, let bytes = plan.writtenObject(type) {
      return try responseBody(StoredRecord(key: [], value: bytes, modRevision: revision))
    }
    return try responseBody(plan.response(at: revision))
  }
}
