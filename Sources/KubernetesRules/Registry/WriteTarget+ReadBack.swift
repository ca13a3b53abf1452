internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonKinds
internal import KeelsonPrimitives
internal import KeelsonRequests
internal import KeelsonSerialization

extension WriteTarget {
  /// Returns the plan with the object as it will be read back, because pruning, defaulting and conversion can change a
  /// custom resource when it is stored or read.
  func readBack(
    _ plan: WritePlan, subresource: ByteString?, isDeletion: Bool
  ) throws(APIError) -> WritePlan {
    guard type.isCustom, plan.pendingCalls == nil else { return plan }
    var shown = plan
    try shown.mapObject { (object: Value) throws(APIError) in
      // A deletion operates on the stored version.
      if isDeletion { return try converted(object, to: apiVersion) }
      guard let stored = plan.stored,
        apiVersion != type.storageVersion || !type.isNormalized(stored: stored, in: apiVersion)
      else { return object }
      let record = StoredRecord(key: key, value: stored, modRevision: .zero)
      let read = view(subresource, of: try record.object(type, in: apiVersion, by: conversions))
      // Keep the old resourceVersion, which stays valid if nothing is written.
      let revision = object[path: "metadata", "resourceVersion"]
      return read.withMetadata { $0["resourceVersion"] = revision }
    }
    return shown
  }
}
