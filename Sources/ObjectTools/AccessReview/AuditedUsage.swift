internal import KeelsonAPIMachinery
package import KeelsonAuthorization
package import KeelsonDocuments
internal import KeelsonPrimitives
internal import KeelsonRequests

/// The rights that one subject has used, according to audit logs.
package struct AuditedUsage {
  let subject: AccessSubject
  private(set) var used: Set<Right> = []
  private(set) var denied: Set<Right> = []
  private(set) var groups: Set<ByteString> = []
  private(set) var period: ClosedRange<ByteString>?
  private(set) var unreadableLines = 0
  private(set) var isTruncated = false
  package private(set) var eventCount = 0

  package init(of subject: AccessSubject) { self.subject = subject }

  /// Reads a log with one JSON event on each line.
  package mutating func read(_ source: any DocumentSource) throws(SourceError) {
    var line = Bytes()
    while case let chunk = try source.read(upTo: 1 << 20), !chunk.isEmpty {
      var rest = chunk[...]
      while let end = rest.firstIndex(of: UInt8(ascii: "\n")) {
        add(line: line + rest[..<end])
        (line, rest) = ([], rest[(end + 1)...])
      }
      if line.count < ReviewLimits.reviewedLineBytes { line += rest }
    }
    add(line: line)
  }

  private mutating func add(line: Bytes) {
    if line.isEmpty { return }
    guard let event = try? Value(json: line), event["auditID"] != nil else {
      unreadableLines += 1
      return
    }
    // The first stage of a request has no decision.
    let decision = event.string("annotations", "authorization.k8s.io/decision")
    if decision.isEmpty || Self.isOutsideKubernetesAPI(event.string("requestURI")) { return }

    let sender = Self.user(event["user"])
    let impersonated = event["impersonatedUser"].map(Self.user)
    var rights: [Right] = []
    if subject.includes(impersonated ?? sender) {
      rights = Self.rights(of: event)
      if !subject.isGroup { groups.formUnion((impersonated ?? sender).groups) }
    } else if let impersonated, subject.includes(sender) {
      rights = Self.rights(toImpersonate: impersonated)
    } else {
      return
    }

    eventCount += 1
    let time = event.string("requestReceivedTimestamp")
    period = min(period?.lowerBound ?? time, time)...max(period?.upperBound ?? time, time)
    for var right in rights {
      // A controller can touch millions of objects, but only a few resources.
      if used.count + denied.count >= ReviewLimits.listedRights {
        (right.target.name, isTruncated) = ("", true)
      }
      if used.count + denied.count >= 2 * ReviewLimits.listedRights { return }
      if decision == "allow" { used.insert(right) } else { denied.insert(right) }
    }
  }

  /// Whether an event is a call of the etcd API, or records an issued credential.
  private static func isOutsideKubernetesAPI(_ target: ByteString) -> Bool {
    let prefixes = ["/etcdserverpb.", "/v3lockpb.", "/v3electionpb.", "/keelson.", "/grpc."]
    return prefixes.contains { target.hasPrefix($0) }
  }

  private static func user(_ value: Value?) -> UserInfo {
    UserInfo(
      value?.string("username") ?? "", groups: value?.list("groups").compactMap(\.string) ?? [])
  }

  private static func rights(of event: Value) -> [Right] {
    let verb = event.string("verb")
    let uri = event.string("requestURI").utf8
    let path = ByteString(decoding: uri.prefix { $0 != UInt8(ascii: "?") })
    if let view = InspectionEndpoint(rawValue: path) {
      let query = QueryParameters(ByteString(decoding: uri.dropFirst(path.utf8.count + 1)))
      let request = view.attributes(namespace: query["namespace"] ?? "")
      return request.path == nil ? [Right(request)] : []
    }
    guard let object = event["objectRef"] else {
      return [Right(verb: verb, target: .init(resource: path))]
    }

    // An apply needs no right of its own, and each of its objects has an event.
    if path == "/apis/keelson.dev/v1/apply" { return [] }

    let subresource = object.string("subresource")
    let target = Right.Target(
      namespace: object.string("namespace"), group: object.string("apiGroup"),
      resource: object.string("resource") + (subresource.isEmpty ? "" : "/" + subresource),
      name: object.string("name"))
    let request = Right(verb: verb, target: target).request
    // A filtered list needs no cluster-wide right to list.
    if let names = event["annotations"]?[Visibility.annotation]?.string {
      let namespaces = names.split(separator: ",").map { $0 == "*" ? "" : ByteString($0) }
      return ([request.listVisible] + namespaces.map(request.narrowed)).map(Right.init)
    }
    // A WebSocket is logged as get, but needs create too.
    if ["exec", "attach", "portforward"].contains(subresource) {
      return [verb, "create"].map { Right(verb: $0, target: target) }
    }
    guard subresource.isEmpty else { return [Right(verb: verb, target: target)] }

    // The log takes a new object's name from the body, which the authorizer does not see.
    var creation = Right(verb: "create", target: target)
    creation.target.name = ""
    if verb == "create" { return [creation] }
    // An update or a server-side apply that creates the object needs both verbs.
    return [Right(verb: verb, target: target)]
      + (event.number("responseStatus", "code") == 201 ? [creation] : [])
  }

  private static func rights(toImpersonate user: UserInfo) -> [Right] {
    let subject = AccessSubject(user.name)
    let groups = Set(user.groups).subtracting(subject.user().groups)
    return ([subject] + groups.map { AccessSubject($0, isGroup: true) }).map {
      Right(impersonating: $0)
    }
  }
}
