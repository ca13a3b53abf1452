package import KeelsonAPIMachinery
package import KeelsonDocuments
package import KeelsonPrimitives

/// One write to an object, as the history API and the console show it.
package struct ObjectChange {
  private let before: Value?
  private let after: Value?

  /// Nil stands for an object that does not exist.
  package init(_ type: ResourceType, from before: Value?, to after: Value?) {
    self.before = before.map { Self.redacted($0, type) }
    self.after = after.map { Self.redacted($0, type) }
  }

  /// Whether objects of a kind change all the time in a healthy cluster.
  package static func isRoutine(_ type: ResourceType) -> Bool { type.isA(.leases) || type.isEvent }

  /// Whether the status of a kind changes as a side effect of writes to other objects.
  package static func hasDerivedStatus(_ type: ResourceType) -> Bool { type.isA(.resourceQuotas) }

  package var isStatusUpdate: Bool { before?.with("status", nil) == after?.with("status", nil) }

  package var diff: ByteString {
    LineDiff.unified(before?.yaml ?? "", after?.yaml ?? "", oldName: "before", newName: "after")
  }

  /// The object after the change, or before its deletion.
  package var yaml: ByteString { (after ?? before)?.yaml ?? "" }

  package static func redacted(_ object: Value, _ type: ResourceType) -> Value {
    redacted(object, isSecret: type.isA(.secrets))
  }

  /// Returns the whole object, unless it is a Secret.
  package static func masked(_ object: Value, _ type: ResourceType) -> Value {
    guard type.isA(.secrets) else { return object }
    return redacted(object, isSecret: true).withMetadata {
      $0["resourceVersion"] = object[path: "metadata", "resourceVersion"]
    }
  }

  /// Removes bookkeeping, and masks a Secret's values. Its annotations are masked too, because
  /// deployment tools copy the whole manifest into them.
  package static func redacted(_ object: Value, isSecret: Bool) -> Value {
    let content = ObjectDifference.content(of: object)
    guard isSecret else { return content }

    func masked(_ map: Value?) -> Value? {
      map?.object.map { ObjectDifference.masked($0, of: object) }
    }
    let account = "kubernetes.io/service-account.name"
    return content.with("data", masked(content["data"])).with("stringData", nil).withMetadata {
      $0["annotations"] = masked($0["annotations"])?.with(account, $0["annotations"]?[account])
    }
  }
}
