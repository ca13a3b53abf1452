internal import KeelsonAPITypes
public import KeelsonDocuments
public import KeelsonPrimitives
internal import KeelsonURLs

/// The objects of one kind. A write goes to the object's own namespace, if it has one.
///
/// A `subresource` must have the kind's own schema, as `status` does.
public struct ResourceClient<Object: KubernetesObject>: Sendable {
  let client: KubernetesClient
  /// Empty for all namespaces.
  let namespace: ByteString

  /// Returns an object, or nil if it does not exist.
  public func get(_ name: ByteString) async throws(KubernetesError) -> Object? {
    do { return try Object.decoded(await client.send("GET", path(of: name))) } catch {
      if error.status == 404 { return nil }
      throw error
    }
  }

  /// Returns the objects that match the selectors, such as `app=web`, at one revision.
  public func list(labels: String = "", fields: String = "") async throws(KubernetesError)
    -> [Object]
  {
    try await pages([("labelSelector", labels), ("fieldSelector", fields)]).items.map(
      Object.decoded)
  }

  /// Returns the changes of the objects that match the selectors, and caches the objects.
  public func informer(labels: String = "", fields: String = "") -> Informer<Object> {
    Informer(self, selectors: [("labelSelector", labels), ("fieldSelector", fields)])
  }

  @discardableResult
  public func create(_ object: Object) async throws(KubernetesError) -> Object {
    try Object.decoded(await client.send("POST", scope(of: object).path(), body: object.encoded()))
  }

  /// Replaces an object. It fails with 409 if the object has changed since it was read.
  ///
  /// For a `Codable` type it first reads the object, to keep the fields that the type lacks. If the
  /// user may neither get nor list the object, the update erases those fields.
  @discardableResult
  public func update(_ object: Object, subresource: ByteString? = nil) async throws(KubernetesError)
    -> Object
  {
    let path = try scope(of: object).path(of: object.metadata.name, subresource)
    var body = try object.encoded()
    if !(object is any ObjectView),
      let stored = try await scope(of: object).readable(object.metadata.name)
    {
      if body.metadata.resourceVersion.isEmpty {
        body.metadata.resourceVersion = stored.metadata.resourceVersion
      }
      // Otherwise the server responds with 409.
      if body.metadata.resourceVersion == stored.metadata.resourceVersion {
        body = body.keepingFields(of: stored, notIn: try Object.decoded(stored).encoded())
      }
    }
    return try Object.decoded(await client.send("PUT", path, body: body))
  }

  /// Returns a stored object; nil if there is none, or if the user has no right to read it.
  private func readable(_ name: ByteString) async throws(KubernetesError) -> Value? {
    do { return try await client.send("GET", path(of: name)) } catch {
      // For some kinds, such as Lease, an update creates the object.
      if error.status == 404 { return nil }
      if error.status != 403 { throw error }
    }

    // The role of a controller that reads through an informer often has only `list` and `watch`.
    let escaped = String(name).map { "\\,=".contains($0) ? "\\\($0)" : "\($0)" }.joined()
    do {
      // The items of a built-in kind's list do not name their kind.
      return try await pages([("fieldSelector", "metadata.name=" + escaped)]).items.first?
        .with("apiVersion", .string(Object.resource.apiVersion))
        .with("kind", .string(Object.resource.kind))
    } catch {
      if error.status == 403 { return nil }
      throw error
    }
  }

  /// Adds a finalizer, so that the object stays after its deletion until the finalizer is removed.
  /// It fails with 409 if the object has changed since it was read.
  @discardableResult
  public func addFinalizer(_ name: ByteString, to object: Object) async throws(KubernetesError)
    -> Object
  {
    let finalizers = Array(object.metadata.finalizers)
    return finalizers.contains(name)
      ? object : try await setFinalizers(finalizers + [name], of: object)
  }

  /// Removes a finalizer, unless the object is gone. It fails with 409 if the object has changed.
  public func removeFinalizer(_ name: ByteString, from object: Object) async throws(KubernetesError)
  {
    let finalizers = Array(object.metadata.finalizers)
    guard finalizers.contains(name) else { return }
    do { _ = try await setFinalizers(finalizers.filter { $0 != name }, of: object) } catch {
      if error.status != 404 { throw error }
    }
  }

  private func setFinalizers(_ names: [ByteString], of object: Object) async throws(KubernetesError)
    -> Object
  {
    // Without the version, the patch could drop a finalizer that another controller has just added.
    let version = object.metadata.resourceVersion
    guard !version.isEmpty else { throw KubernetesError("the object has no resourceVersion") }
    let metadata = Value.object([
      "finalizers": .array(names.map(Value.string)), "resourceVersion": .string(version),
    ])
    return try await scope(of: object).patch(
      object.metadata.name, .merge(.object(["metadata": metadata])))
  }

  @discardableResult
  public func patch(_ name: ByteString, _ patch: Patch, subresource: ByteString? = nil)
    async throws(KubernetesError) -> Object
  {
    try Object.decoded(
      await client.send("PATCH", path(of: name, subresource), type: patch.type, body: patch.body))
  }

  /// Creates or updates an object by server-side apply. `manager` then owns the fields that it has.
  /// - Parameters:
  ///   - object: the fields to set.
  ///   - manager: the name of the field manager.
  ///   - force: whether to take fields over from other managers, instead of failing with 409.
  ///   - subresource: the subresource to write, such as `status`.
  @discardableResult
  public func apply(
    _ object: Object, as manager: String, force: Bool = false, subresource: ByteString? = nil
  )
    async throws(KubernetesError) -> Object
  {
    var body = try object.encoded()
    body.metadata.managedFields = []
    return try Object.decoded(
      await client.send(
        "PATCH", scope(of: object).path(of: object.metadata.name, subresource),
        query: [("fieldManager", manager), ("force", "\(force)")],
        type: "application/apply-patch+yaml", body: body))
  }

  /// Deletes an object and, in the background, its dependents. Returns false if it did not exist.
  @discardableResult
  public func delete(_ name: ByteString) async throws(KubernetesError) -> Bool {
    do {
      _ = try await client.send(
        "DELETE", path(of: name), query: [("propagationPolicy", "Background")])
      return true
    } catch {
      if error.status == 404 { return false }
      throw error
    }
  }

  func pages(_ selectors: [(String, String)]) async throws(KubernetesError) -> (
    items: [Value], resourceVersion: ByteString
  ) {
    var (items, metadata) = ([Value](), ListMeta())
    repeat {
      let query = selectors + [("limit", "500"), ("continue", String(metadata.continue))]
      let page = try await client.send("GET", path(), query: query)
      items += page.list("items")
      metadata = ListMeta(page.metadata.raw)
    } while !metadata.continue.isEmpty
    return (items, metadata.resourceVersion)
  }

  private func scope(of object: Object) -> Self {
    object.metadata.namespace.isEmpty
      ? self : Self(client: client, namespace: object.metadata.namespace)
  }

  func path(of name: ByteString? = nil, _ subresource: ByteString? = nil) throws(KubernetesError)
    -> String
  {
    let resource = Object.resource
    var segments = [resource.plural, name, subresource].compactMap(\.self)
    if resource.isNamespaced, name != nil || !namespace.isEmpty {
      segments = ["namespaces", namespace] + segments
    }
    // With an empty name, a deletion would address the whole collection.
    if let bad = segments.first(where: { ["", ".", ".."].contains($0) || $0.contains("/") }) {
      throw KubernetesError("\(bad.debugDescription) is not a valid name or namespace")
    }
    return "/\(resource.apiVersion.contains("/") ? "apis" : "api")/\(resource.apiVersion)/"
      + segments.map { percentEncoded(String($0)) }.joined(separator: "/")
  }
}

/// A change of some fields. Write its body as a `Value`, or take the `raw` value of a partial object.
///
/// An object omits most non-optional properties that are false, 0 or empty, so only a `Value` can
/// reset such a field, as in `.object(["spec": .object(["paused": false])])`.
public struct Patch: Sendable {
  let type: String
  let body: Value

  /// A JSON merge patch (RFC 7386): it replaces lists, and null removes a field.
  public static func merge(_ body: Value) -> Self {
    Self(type: "application/merge-patch+json", body: body)
  }

  /// Like `merge`, but lists are merged by their keys. Only built-in kinds support it.
  public static func strategicMerge(_ body: Value) -> Self {
    Self(type: "application/strategic-merge-patch+json", body: body)
  }

  /// A JSON patch (RFC 6902).
  public static func json(_ operations: [Value]) -> Self {
    Self(type: "application/json-patch+json", body: .array(operations))
  }
}
