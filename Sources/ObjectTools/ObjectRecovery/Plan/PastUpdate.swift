internal import KeelsonAPIMachinery
internal import KeelsonDependencies
internal import KeelsonDocuments
internal import KeelsonKinds
internal import KeelsonPrimitives
internal import KeelsonSerialization

/// The update that gives an object an earlier content, as an API server would make it.
///
/// The status stays. Turning it back would unbind a claim, or hide from a controller that its object
/// has changed.
struct PastUpdate {
  let type: ResourceType
  let current: Value
  let wanted: Value

  /// Returns nil unless both are states of one object, in the same API version.
  init?(_ type: ResourceType, from current: Value?, to wanted: Value?) {
    guard let current, let wanted, current["apiVersion"] == wanted["apiVersion"],
      current[path: "metadata", "uid"] == wanted[path: "metadata", "uid"]
    else { return nil }
    self.type = type
    self.current = current
    self.wanted = wanted
  }

  var changesContent: Bool { PastWrite.content(of: wanted) != PastWrite.content(of: current) }

  private var endsTermination: Bool { current[path: "metadata", "deletionTimestamp"] != nil }

  /// The stored form of the result; nil if it cannot be encoded.
  var value: Bytes? {
    func isOfStatus(_ entry: Value) -> Bool { entry["subresource"] == "status" }
    // The status of a Namespace or a CRD is a part of its termination.
    let observed = endsTermination && type.isContainer ? wanted : current
    let entries =
      wanted.list("metadata", "managedFields").filter { !isOfStatus($0) }
      + observed.list("metadata", "managedFields").filter(isOfStatus)

    let isCounted = endsTermination || ServerFields.counted(wanted) != ServerFields.counted(current)
    let generation = current[path: "metadata", "generation"]?.integerValue
    let object = wanted.with("status", observed["status"]).withMetadata { metadata in
      metadata["generation"] = generation.map { .integer(isCounted ? $0 &+ 1 : $0) }
      metadata["managedFields"] = entries.isEmpty ? nil : .array(entries)
    }
    return try? ObjectCodec.encodeForStorage(object, type).bytes
  }

  /// Returns what the kind's validation has against the update, apart from ending a termination.
  func errors(in table: ResourceTable) -> [ByteString] {
    guard
      let schema = StorageVersion.schema(of: type, wanted.string("apiVersion"), in: table.schema)
    else { return [] }
    let living = current.withMetadata { metadata in
      metadata["deletionTimestamp"] = nil
      metadata["deletionGracePeriodSeconds"] = nil
    }

    do throws(WorkBudget.Limit) {
      return try WorkBudget.run(or: \.self) { () throws(WorkBudget.Limit) in
        let old = ObjectDefaults.defaulted(living, schema)
        let new = ObjectDefaults.defaulted(wanted.with("status", current["status"]), schema)
        let errors =
          type.isCustom
          ? CustomObjectRules.errors(in: new, replacing: old, type, schema)
          : ObjectRules.errors(in: new, replacing: old, type, schema, isDefaulted: true)
        return errors.map(Self.summary)
      }
    } catch { return ["its validation exceeds the work budget"] }
  }

  /// Leaves out the value, which could be a Secret's, and the diff that follows some messages.
  private static func summary(of error: FieldError) -> ByteString {
    let line = error.message.prefix { $0 != "\n" }
    let detail = line.split(separator: ":").last ?? line
    return "\(error.field): \(detail.drop { $0 == " " })"
  }
}
