internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonPrimitives

extension ApplySetVersion {
  /// Whether another client has created an object since this version, at the key of a member.
  ///
  /// Versions hold no UIDs, so only the time tells that from an edit which has dropped the label.
  /// That time is lost with the next version, which therefore must not take the object for its own.
  func isSupplanted(by object: Value) -> Bool {
    let writers = object.list("metadata", "managedFields").map { $0.string("manager") }
    if ApplySetLabel.set(of: object) != nil || writers.contains(ObjectImport.fieldManager) {
      return false
    }

    guard let written = Timestamp.seconds(time), let created = object.creationSeconds else {
      return false
    }
    return created > written || created == written && object.hasOtherCreator
  }
}

extension Value {
  var creationSeconds: Int64? { Timestamp.seconds(string("metadata", "creationTimestamp")) }

  /// Whether another client has written the object in the second of its creation.
  var hasOtherCreator: Bool {
    list("metadata", "managedFields").contains {
      $0.string("time") == string("metadata", "creationTimestamp") && $0["subresource"] == nil
        && $0.string("manager") != ObjectImport.fieldManager
    }
  }
}
