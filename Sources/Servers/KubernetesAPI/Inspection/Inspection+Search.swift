internal import KeelsonAPIMachinery
internal import KeelsonAuthorization
internal import KeelsonDocuments
internal import KeelsonKubernetesCaches
internal import KeelsonKubernetesRuntime
internal import KeelsonMVCC
internal import KeelsonObjectPrinting
internal import KeelsonPrimitives
internal import KeelsonRequests
internal import KeelsonSerialization
internal import KeelsonStoredObjects

extension Inspection {
  /// Finds objects by a part of their name, or by their owner's UID, in the resources that the user
  /// may list. With `kinds`, it returns the resources instead, and with `namespaces` those in which
  /// the user has a RoleBinding and may list something. With `kinds` and `counts`, it returns the
  /// resources that the user may list, with the number of their objects.
  func search(by user: UserInfo) throws(APIError) -> Value {
    var seen: Set<ByteString> = []
    let types = table.types.filter { seen.insert($0.storagePath).inserted }
      .sorted { isOrdered($0.prefix(), before: $1.prefix()) }
    if query.flag("kinds") == true {
      if query.flag("counts") == true { return try counts(of: types) }
      return .object(["items": .array(types.compactMap(Self.kind))])
    }
    if query.flag("namespaces") == true {
      let bound = context.access.roles?.query {
        $0.candidateNamespaces(for: .init("list", "*"), of: user)
      }
      var usable: [Value] = []
      for name in (bound ?? []).sorted().prefix(KubernetesLimits.inspectionItems) {
        for type in types where type.isNamespaced {
          guard try isAllowed("list", type, in: name) else { continue }
          usable.append(.object(["name": .string(name)]))
          break
        }
      }
      return Value.object(["items": .array(usable)]).with("omitted", outageOmission)
    }

    if let type { try authorize("list", type, in: namespace) }
    let wanted =
      type.map { [$0] }
      ?? types.filter { ($0.isNamespaced || namespace == nil) && !ObjectChange.isRoutine($0) }
    var allowed: [ResourceType] = []
    for type in wanted where try mayRead(type, in: namespace) { allowed.append(type) }
    var (items, next) = ([Value](), Bytes?.none)
    let columns = (query.flag("columns") == true ? type : nil).map {
      ObjectTable($0, style: TableStyle(now: RequestStamp.currentSeconds))
    }
    for type in allowed where next == nil { next = try scan(type, columns, into: &items) }
    return Value.object([
      "deniedKinds": .integer(Int64(wanted.count - allowed.count)), "items": .array(items),
      "searchedKinds": .integer(Int64(allowed.count)),
    ]).with("continue", next.map { .string(ByteString(Base64.encoded($0))) })
      .with("omitted", outageOmission)
      .with("columns", columns.map { .array($0.titles.map(Value.string)) })
  }

  /// The index has the counts, so their cost does not depend on the number of objects.
  private func counts(of types: [ResourceType]) throws(APIError) -> Value {
    var items: [Value] = []
    var denied: Int64 = 0
    for type in types where type.isNamespaced || namespace == nil {
      guard let kind = Self.kind(type) else { continue }
      guard try mayRead(type, in: namespace) else {
        denied += 1
        continue
      }

      var read = RangeOperation(.prefix(type.prefix(namespace: namespace)))
      read.countOnly = true
      items.append(kind.with("count", .integer(try context.store.range(read).count)))
    }
    return Value.object(["deniedKinds": .integer(denied), "items": .array(items)])
      .with("omitted", outageOmission)
  }

  private static func kind(_ type: ResourceType) -> Value? {
    type.versions.first(where: type.isServed).map { version in
      .object([
        "apiVersion": .string(type.apiVersion(version)), "kind": .string(type.kind),
        "namespaced": .bool(type.isNamespaced), "resource": .string(type.qualifiedName),
      ])
    }
  }

  /// Returns an object's row in `kubectl get`; nil if it cannot be read.
  private func cells(at key: Bytes, _ type: ResourceType, _ columns: ObjectTable?) throws(APIError)
    -> Value?
  {
    guard let columns, let record = try? context.store.readRecords(at: [key]).first else {
      return nil
    }
    return try WorkBudget.run { () throws(APIError) in
      StoredObject(record, type: type).map { object in
        .array(columns.row(object).map { .string(FieldError.shortened($0.utf8)) })
      }
    }
  }

  /// Returns the key at which to continue, if the response is full or the time is up.
  private func scan(_ type: ResourceType, _ columns: ObjectTable?, into items: inout [Value])
    throws(APIError) -> Bytes?
  {
    guard let keys = remainingKeys(of: type) else { return nil }
    let (text, owner) = (Bytes((query["text"] ?? "").utf8), query["owner"])
    var page = RangeOperation(keys)
    (page.keysOnly, page.limit) = (owner == nil, owner == nil ? 1_000 : 50)

    while true {
      let found = try context.store.withoutDefaults.range(page)
      for record in found.records {
        let key = record.key
        guard let identity = type.identity(ofKey: key),
          text.isEmpty || key.suffix(identity.name.utf8.count).holds(text),
          owner == nil
            || ObjectMetadata(record.value)?.owners.contains(where: { $0.uid == owner }) == true
        else { continue }
        if items.count == KubernetesLimits.inspectionItems { return key }
        items.append(
          Self.reference(type, identity).with("cells", try cells(at: key, type, columns)))
        if columns != nil, !hasTimeLeft { return key + [0] }
      }
      guard found.more, let last = found.records.last else { return nil }
      page.keys.key = last.key + [0]
      if !hasTimeLeft { return page.keys.key }
    }
  }
}

extension ArraySlice<UInt8> {
  fileprivate func holds(_ part: Bytes) -> Bool {
    indices.contains { self[$0...].starts(with: part) }
  }
}
