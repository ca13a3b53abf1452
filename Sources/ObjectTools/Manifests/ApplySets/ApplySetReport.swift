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
    /// The manifests of a version.
    case manifests(Int64)
    /// How the manifests of a version differ from those of another one, by default the one before.
    case changes(Int64, from: Int64?)
  }

  let store: any WritableObjectStore
  let admission: any WriteAdmission
  /// The key prefix of objects.
  package var root = Bytes(ResourceType.root.utf8)

  /// Returns the namespaces to try for a user who may not list a collection in all of them.
  package var visibleNamespaces: (ObjectReference) -> [ByteString] = { _ in [] }

  /// Tells the work of admission from an edit through the etcd API.
  package var recordHistory: (any RecordHistory)?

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
      let hooks = try await progress(in: history)
      let response = ApplyResult.success.with("versions", .array(history.versions.map(\.value)))
        .with("hooks", hooks?.value)
      guard case .view(let view) = request.operation else { return response }

      try history.requireParent()
      switch view {
      case .manifests(let number):
        return response.with("manifests", .array(try await manifests(of: number, history)))
      case .changes(let number, let base):
        return response.with("changes", .array(try await changes(in: number, from: base, history)))
      case .sets, .status:
        let withDiffs = request.options.showsDifferences
        return response.with("set", Self.summary(of: set, history.versions.last, hooks))
          .with("members", .array(try await members(of: set, history, withDiffs: withDiffs)))
      }
    } catch let failure as StoreFailure {
      throw APIError(failure)
    } catch { throw error as? APIError ?? .internalError("\(error)") }
  }

  private func progress(in history: ApplySetHistory) async throws -> HookProgress? {
    guard let run = history.run else { return nil }
    return try await run.progress(run.state(in: store), for: admission)
  }

  private static func summary(of set: ApplySet, _ version: ApplySetVersion?, _ hooks: HookProgress?)
    -> Value
  {
    (version?.value ?? .emptyObject).with("hooks", hooks?.value)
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
    var collections: [ObjectReference] = []
    var omitted: [ByteString] = []
    for parent in parents {
      if try admission.allows("list", parent) {
        collections.append(parent)
        continue
      }
      let visible = try (namespace == nil ? visibleNamespaces(parent) : [])
        .map { ObjectReference(parent.type, namespace: $0, name: "") }
        .filter { try admission.allows("list", $0) }
      collections += visible
      let place: ByteString = visible.isEmpty ? "" : " of other namespaces"
      omitted.append("the sets in \(parent.type.plural)\(place), which you may not list")
    }
    if collections.isEmpty {
      try admission.authorize("list", parents[0])
    }

    var items: [Value] = []
    var unreadable: Int64 = 0
    for collection in collections {
      for set in try await ApplySet.all(withParentsIn: collection, root: root, in: store) {
        do {
          let history = try await ApplySetHistory(of: set, in: store, for: admission)
          let hooks = try await progress(in: history)
          // The versions of a deleted parent remain for a while.
          if !history.versions.isEmpty || hooks != nil {
            items.append(Self.summary(of: set, history.versions.last, hooks))
          }
        } catch let error as APIError {
          if error.code == 503 { throw error }
          unreadable += 1
          omitted.append("\(set.parent.place) (\(error.message))")
        }
      }
    }
    return ApplyResult.success.with("items", .array(items))
      .with("unreadable", unreadable == 0 ? nil : .integer(unreadable))
      .with("omitted", omitted.isEmpty ? nil : .string(omitted.joined(separator: ", and ")))
  }
}
