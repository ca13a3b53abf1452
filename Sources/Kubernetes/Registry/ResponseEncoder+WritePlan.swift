public import APIMachinery
public import Encoding
public import Primitives
internal import Serialization

extension ResponseEncoder {
  /// The answer to a write that has been carried out.
  /// - Parameter revision: that of the change; without meaning if nothing has changed.
  public func answer(_ plan: WritePlan, at revision: Revision) throws(APIError) -> Bytes {
    // Where the object has just been written in the version that was asked for, its bytes lead to the answer sooner.
    if let stored, stored.place == place, let bytes = plan.writtenObject(type) {
      return try answer(StoredRecord(key: [], value: bytes, modRevision: revision))
    }
    return try answer(plan.response(at: revision))
  }
}
