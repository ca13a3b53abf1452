package import KeelsonAPIMachinery
package import KeelsonDocuments
internal import KeelsonObjectRecovery
package import KeelsonPrimitives
package import KeelsonStoredObjects

/// What to recover, and from when. It is the JSON body of a request to a member.
package struct RecoveryRequest: Sendable {
  /// A resource such as `deployments.apps`. A nil name selects all objects that match the selectors.
  package var objects: [(resource: ByteString, namespace: ByteString?, name: ByteString?)] = []
  package var labelSelector: ByteString?
  package var fieldSelector: ByteString?
  /// Nil for each object's state before its deletion.
  package var moment: PastMoment?
  /// Whether a member reads its backup target instead of the store's history.
  package var usesBackups = false
  package var timeline: TimelineID?
  package var overwrites = false
  /// Whether to write even if the garbage collector may then delete these objects, or others.
  package var isForced = false
  /// The harms that flags name. `isForced` allows a further one.
  package var allowed: Set<Harm> = []
  /// Whether the report has the contents of the objects that are created.
  package var showsContents = false
  package var isDryRun = false
  /// The digest of the plan that the user has confirmed. Another plan is not executed.
  package var expectedPlan: ByteString?
  /// If it is set, the request selects the writes to `objects` after `moment`.
  package var undo: UndoRequest?

  package init() {}

  package init(_ body: Value) throws(APIError) {
    objects = body.list("objects").map {
      ($0.string("resource"), $0["namespace"]?.string, $0["name"]?.string)
    }
    (labelSelector, fieldSelector) = (body["labelSelector"]?.string, body["fieldSelector"]?.string)
    moment = try body["at"]?.string.map(PastMoment.init)
    timeline = body["timeline"]?.string.flatMap { TimelineID(String($0)) }
    expectedPlan = body["plan"]?.string
    undo = try body["undo"].map(UndoRequest.init)
    for (name, flag) in Self.flags { self[keyPath: flag] = body[name] == true }
    allowed = body["allow"]?.string.flatMap(Set.init(parameter:)) ?? []

    guard !objects.isEmpty else { throw .badRequest("objects must not be empty") }
    let time = body["at"]?.string.map(Value.string)
    try body.checkFields(against: value.with("at", time).with("undo", body["undo"]))
  }

  private static var flags: [(ByteString, WritableKeyPath<Self, Bool>)] {
    [
      ("backups", \.usesBackups), ("overwrite", \.overwrites), ("force", \.isForced),
      ("diff", \.showsContents), ("dryRun", \.isDryRun),
    ]
  }

  package var value: Value {
    let items = objects.map {
      Value.object(["resource": .string($0.resource)])
        .with("namespace", $0.namespace.map(Value.string)).with("name", $0.name.map(Value.string))
    }
    let texts: [(ByteString, ByteString?)] = [
      ("labelSelector", labelSelector), ("fieldSelector", fieldSelector), ("at", moment?.parameter),
      ("timeline", timeline.map { "\($0)" }), ("plan", expectedPlan),
    ]
    var body = Value.object(["objects": .array(items)])
    for (name, text) in texts { body = body.with(name, text.map(Value.string)) }
    for (name, flag) in Self.flags { body = body.with(name, .bool(self[keyPath: flag])) }
    // An earlier member rejects this field, and so cannot cause a harm that it does not know.
    return body.with("undo", undo?.value).with("allow", .string(allowed.parameter))
  }

  var allowedHarms: Set<Harm> {
    allowed.union(isForced ? [.deletedDependents] : [])
  }

  func search(in table: ResourceTable) throws -> RecoverySearch {
    let selections = try objects.map { resource, namespace, name in
      guard let type = table.type(named: resource) else {
        throw SourceFailure(String(table.errorMessage(word: resource)))
      }
      if let word = [namespace, name].compactMap(\.self).first(where: {
        $0.isEmpty || $0.contains("/")
      }) {
        throw SourceFailure("\"\(word)\" is not the name of an object")
      }
      guard type.isNamespaced ? namespace != nil || name == nil : namespace == nil else {
        throw SourceFailure("the namespace does not fit the scope of \(type.qualifiedName)")
      }
      return RecoverySearch.Selection(type, namespace: namespace, name: name)
    }
    let labels = try labelSelector.map { try LabelSelector($0) }
    let fields = try fieldSelector.map { try FieldSelector($0) }
    var filter: ((Value) -> Bool)?
    if labels != nil || fields != nil {
      filter = { labels?.matches($0) ?? true && fields?.matches($0) ?? true }
    }
    return RecoverySearch(selections, in: table, filter: filter)
  }
}

extension Value {
  /// Throws for a field that is misspelled or of another type, which must not widen a request.
  func checkFields(against understood: Value) throws(APIError) {
    for member in object?.members ?? [] where understood[member.name] != member.value {
      throw .badRequest("the field \(GoText.quoted(member.name)) is unknown or invalid")
    }
  }
}

extension PastMoment {
  /// Parses the parameter `at` of the Kubernetes API: a revision, or an RFC 3339 time.
  package init(_ parameter: ByteString) throws(APIError) {
    if let number = Int64(parameter), (1..<Int64.max).contains(number) {
      self = .revision(Revision(number))
    } else if let time = Timestamp(parameter) {
      self = .time(.seconds(time.seconds) + .nanoseconds(time.nanoseconds), text: String(parameter))
    } else {
      throw .badRequest("at must be an RFC 3339 time or a revision")
    }
  }

  package var parameter: ByteString {
    switch self {
    case .revision(let revision): return ByteString(revision.rawValue)
    case .time(let time, _):
      let (seconds, attoseconds) = time.components
      return Timestamp(seconds: seconds, nanoseconds: Int32(attoseconds / 1_000_000_000)).nanoText
    }
  }
}
