internal import APIMachinery
internal import Documents
internal import Primitives
internal import Requests
internal import Serialization

extension WriteTarget {
  /// A plan with the object as it will be read: on its way into the store and back, a webhook may make another one of it.
  /// - Parameter subresource: the part that the request's path names; nil for the object as a whole.
  func readBack(
    _ plan: WritePlan, subresource: String?, isDeletion: Bool
  ) throws(APIError) -> WritePlan {
    guard type.conversion != nil, plan.calls.isEmpty else { return plan }
    var shown = plan
    try shown.mapObject { (object: Value) throws(APIError) in
      // What is deleted is marked in the version that it lies in.
      if isDeletion { return try converted(object, to: apiVersion) }
      guard let stored = plan.stored, apiVersion != type.storageVersion else { return object }
      let record = StoredRecord(key: key, value: stored, modRevision: .zero)
      let read = view(subresource, of: try record.object(type, in: apiVersion, by: conversions))
      // Where nothing is written, the object has the revision that it had.
      let revision = object[path: "metadata", "resourceVersion"]
      return read.withMetadata { $0["resourceVersion"] = revision }
    }
    return shown
  }
}
