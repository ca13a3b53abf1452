public import KeelsonAPIMachinery
internal import KeelsonDocuments
public import KeelsonPrimitives

/// The options of a list or watch request.
///
/// Source: `ListOptions` in https://kubernetes.io/docs/reference/kubernetes-api/common-parameters/common-parameters, and
/// https://kubernetes.io/docs/reference/using-api/api-concepts for the semantics of resourceVersion.
public struct ListOptions: Hashable, Sendable {
  /// The revision that the request reads.
  public enum Consistency: Hashable, Sendable {
    /// The latest revision: a linearizable read.
    case newest
    /// This revision or any later one. Zero allows any revision.
    case notOlderThan(Revision)
    case exactly(Revision)
  }

  public var selector: ObjectSelector
  /// The page size; zero for no limit.
  public var limit: Int64 = 0
  /// The `continue` token; nil for the first page.
  public var start: ContinueToken?
  /// The revision that a list reads, or after which a watch starts.
  public var consistency = Consistency.newest
  public var isWatch = false
  public var allowsBookmarks = false
  /// Whether a watch starts with an `ADDED` event for each existing object.
  public var sendsInitialEvents = false
  /// Whether a bookmark marks the end of the initial events.
  public var marksInitialEvents = false
  /// The client's timeout for the watch or list; nil if unset.
  public var timeoutSeconds: Int64?

  /// Parses a query in kube-apiserver's order, so that a query with several errors gets the same response.
  /// - Parameter path: a legacy `/watch/` path implies a watch, and may name a single object.
  public init(
    _ query: QueryParameters, _ type: ResourceType, version: ByteString, path: ObjectPath? = nil
  ) throws(APIError) {
    isWatch = path?.isWatch == true || query.flag("watch") ?? false
    allowsBookmarks = query.flag("allowWatchBookmarks") ?? false
    timeoutSeconds = try query.number("timeoutSeconds")
    limit = max(0, try query.number("limit") ?? 0)
    let labels: LabelSelector
    var fields: [FieldTerm]
    do throws(SelectionError) {
      labels = try LabelSelector(query["labelSelector"] ?? "")
      fields = try FieldTerm.terms(query["fieldSelector"] ?? "")
    } catch {
      throw .badRequest(error.message)
    }
    let errors = Self.errors(query, isWatch: isWatch)
    guard errors.isEmpty else {
      throw .invalid(group: "meta.k8s.io", kind: "ListOptions", name: "", errors)
    }
    if let name = path?.name {
      let term = FieldTerm(field: "metadata.name", value: name, isEqual: true)
      if fields.isEmpty { fields = [term] }
      if !fields.contains(term) {
        throw .badRequest("fieldSelector metadata.name doesn't match requested name")
      }
    }
    selector = try ObjectSelector(labels: labels, fields: fields, type, version: version)
    try readResourceVersion(query)
  }

  private mutating func readResourceVersion(_ query: QueryParameters) throws(APIError) {
    let version = query["resourceVersion"] ?? ""
    if !isWatch, let token = query["continue"], !token.isEmpty {
      let start = try ContinueToken(token)
      guard version.isEmpty || version == "0" else {
        throw .badRequest("specifying resource version is not allowed when using continue")
      }
      self.start = start
      consistency = start.revision.map(Consistency.exactly) ?? .newest
      return
    }
    let revision = try Self.revision(version)
    if isWatch {
      // With an unset or zero resourceVersion, a watch starts with the existing objects.
      sendsInitialEvents = query.flag("sendInitialEvents") ?? ((revision ?? .zero) == .zero)
      marksInitialEvents = sendsInitialEvents && allowsBookmarks
      consistency = revision.map(Consistency.notOlderThan) ?? .newest
      return
    }
    guard let revision else { return }
    // kube-apiserver serves resourceVersion 0 from its watch cache, which ignores the limit.
    if revision == .zero { limit = 0 }
    let isExact =
      query["resourceVersionMatch"] == "Exact"
      // A paginated list with a resourceVersion and no resourceVersionMatch reads exactly that revision.
      || ((query["resourceVersionMatch"] ?? "").isEmpty && limit > 0 && revision > .zero)
    consistency = isExact ? .exactly(revision) : .notOlderThan(revision)
  }

  /// Parses a resourceVersion; nil for an empty string.
  public static func revision(_ version: ByteString) throws(APIError) -> Revision? {
    if version.isEmpty { return nil }
    if version.utf8.first != UInt8(ascii: "+"), let number = UInt64(version) {
      // A watch starts at the next revision, which must not overflow.
      return Revision(min(Int64(clamping: number), .max - 1))
    }
    throw .badRequest(
      "invalid resource version: resourceVersion: Invalid value: \(GoText.quoted(version)): "
        + GoText.errorMessage(number: version, "ParseUint"))
  }

  /// Validates the combination of the parameters.
  private static func errors(_ query: QueryParameters, isWatch: Bool) -> [FieldError] {
    let match = query["resourceVersionMatch"] ?? ""
    let initial = query["sendInitialEvents"]
    var errors: [FieldError] = []
    func forbid(_ field: ByteString, _ message: ByteString) {
      errors.append(.forbidden(field, message))
    }
    func rejectUnsupported(_ supported: [ByteString]) {
      if supported.contains(match) { return }
      errors.append(.unsupported("resourceVersionMatch", .string(match), supported))
    }
    let hasStart = query["continue"].map { !$0.isEmpty } ?? false
    let field = "resourceVersionMatch"
    guard isWatch else {
      if !match.isEmpty {
        if (query["resourceVersion"] ?? "").isEmpty {
          forbid(field, "resourceVersionMatch is forbidden unless resourceVersion is provided")
        }
        if hasStart { forbid(field, "resourceVersionMatch is forbidden when continue is provided") }
        rejectUnsupported(["Exact", "NotOlderThan", ""])
        if match == "Exact", query["resourceVersion"] == "0" {
          forbid(field, "resourceVersionMatch \"exact\" is forbidden for resourceVersion \"0\"")
        }
      }
      if initial != nil {
        forbid("sendInitialEvents", "sendInitialEvents is forbidden for list")
      }
      return errors
    }
    if initial != nil, match != "NotOlderThan" {
      forbid(field, "sendInitialEvents requires setting resourceVersionMatch to NotOlderThan")
    }
    if !match.isEmpty {
      if initial == nil {
        forbid(
          field, "resourceVersionMatch is forbidden for watch unless sendInitialEvents is provided")
      }
      rejectUnsupported(["NotOlderThan"])
      if hasStart { forbid(field, "resourceVersionMatch is forbidden when continue is provided") }
    }
    return errors
  }
}
