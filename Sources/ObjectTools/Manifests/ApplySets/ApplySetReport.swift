package import KeelsonAPIMachinery
internal import KeelsonAdmission
package import KeelsonDocuments
internal import KeelsonObjectPrinting
package import KeelsonPrimitives
internal import KeelsonSerialization
package import KeelsonStoredObjects

/// Describes apply sets in JSON, as far as a user may read them.
package struct ApplySetReport {
  /// What a GET returns in place of a set's versions.
  package enum View: Sendable {
    /// The sets of the request's `namespace`, or of all namespaces.
    case sets
    /// The versions, and each member's readiness and drift.
    case status
    /// How the manifests of a version differ from those of the version before.
    case changes(Int64)
  }

  let store: any WritableObjectStore
  let admission: any WriteAdmission
  /// The key prefix of objects.
  package var root = Bytes(ResourceType.root.utf8)

  /// The resource on which users need the verb `read` to see past states.
  static let history = ResourceType(
    virtual: "history", GroupVersionKind(apiVersion: AtomicRequest.apiVersion, kind: "History"),
    isNamespaced: true)

  package init(in store: any WritableObjectStore, for admission: any WriteAdmission) {
    self.store = store
    self.admission = admission
  }

  package func response(to request: AtomicRequest) async throws(APIError) -> Value {
    do {
      if case .view(.sets) = request.operation {
        return try await sets(in: request.options.namespace)
      }
      guard let set = request.applySet else { throw APIError.badRequest("GET needs applySet") }
      let history = try await ApplySetHistory(of: set, in: store, for: admission)
      let response = ApplyResult.success.with("versions", .array(history.versions.map(\.value)))
      guard case .view(let view) = request.operation else { return response }

      try history.requireParent()
      if case .changes(let number) = view {
        return response.with("changes", .array(try await changes(in: number, history)))
      }
      let members = try await members(of: set, history, withDiffs: request.options.showsDifferences)
      return response.with("set", Self.summary(of: set, history.versions.last))
        .with("members", .array(members))
    } catch let failure as StoreFailure {
      throw APIError(failure)
    } catch { throw error as? APIError ?? .internalError("\(error)") }
  }

  private static func summary(of set: ApplySet, _ version: ApplySetVersion?) -> Value {
    (version?.value ?? .emptyObject)
      .with("name", .string(set.name))
      .with("namespace", set.parent.namespace.map(Value.string))
  }

  static func identity(of member: ObjectReference) -> Value {
    Value.object([
      "kind": .string(member.type.kind), "name": .string(member.name),
      "resource": .string(member.type.qualifiedName), "title": .string(member.title),
    ]).with("namespace", member.namespace.map(Value.string))
  }

  // MARK: Sets

  private func sets(in namespace: ByteString?) async throws -> Value {
    let parents = ApplySet.parentCollections(in: namespace)
    let denied = try parents.filter { try !admission.allows("list", $0) }
    if denied == parents {
      try admission.authorize("list", parents[0])
    }

    var items: [Value] = []
    var omitted: [ByteString] = denied.map {
      "the sets in \($0.type.plural), which you may not list"
    }
    for collection in parents where !denied.contains(collection) {
      for set in try await ApplySet.all(withParentsIn: collection, root: root, in: store) {
        do throws(APIError) {
          // The versions of a deleted parent remain for a while.
          if let last = try await ApplySetHistory(of: set, in: store, for: admission).versions.last
          {
            items.append(Self.summary(of: set, last))
          }
        } catch {
          if error.code == 503 { throw error }
          omitted.append("\(set.parent.place) (\(error.message))")
        }
      }
    }
    return ApplyResult.success.with("items", .array(items))
      .with("omitted", omitted.isEmpty ? nil : .string(omitted.joined(separator: ", and ")))
  }

  // MARK: Changes

  private func changes(in number: Int64, _ history: ApplySetHistory) async throws -> [Value] {
    let new = try await history.contents(of: history.version(number)).manifests
    var old: [Bytes: Value] = [:]
    if number > 1 {
      guard let before = try? history.version(number - 1) else {
        throw APIError(
          410, "Gone", "the apply set no longer has version \(number - 1) to compare with")
      }
      old = try await history.contents(of: before).manifests
    }
    let changed = old.merging(new) { $1 }.filter { old[$0.key] != new[$0.key] }
    try ApplySetHistory.checkReading(changed, admission)

    return try changed.sorted { isOrdered($0.key, before: $1.key) }.map { key, manifest in
      let member = ObjectReference(member: manifest, at: key)
      try admission.authorize(
        "read", ObjectReference(Self.history, namespace: member.namespace, name: ""))
      let states = [old[key], new[key]].map {
        member.type.isA(.secrets) ? $0.map(Self.withMergedData) : $0
      }
      let change = ObjectChange(member.type, from: states[0], to: states[1])
      let action: Value = old[key] == nil ? "added" : new[key] == nil ? "removed" : "modified"
      return Self.identity(of: member).with("action", action).with("diff", .string(change.diff))
        .with("yaml", .string(change.yaml))
    }
  }

  /// Moves `stringData` to `data`, whose masks show which values have changed.
  private static func withMergedData(_ secret: Value) -> Value {
    var data = secret["data"]?.object ?? Value.Object()
    for member in secret["stringData"]?.object?.members ?? [] {
      data[member.name] = member.value
    }
    return secret.with("data", .object(data))
  }
}
