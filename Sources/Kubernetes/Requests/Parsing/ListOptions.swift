public import APIMachinery
internal import Documents
public import Primitives

/// What a list or a watch is asked for.
///
/// Source: `ListOptions` in https://kubernetes.io/docs/reference/kubernetes-api/common-parameters/common-parameters, and
/// https://kubernetes.io/docs/reference/using-api/api-concepts for what versions mean.
public struct ListOptions: Hashable, Sendable {
  /// Which state of the store is meant.
  public enum Consistency: Hashable, Sendable {
    /// The newest one, with all that was written before the request came.
    case newest
    /// Any that is not older than a revision; zero: any at all.
    case notOlderThan(Revision)
    /// One revision.
    case exactly(Revision)
  }

  /// Which objects are meant.
  public var selector: ObjectSelector
  /// The most objects of one answer; zero: all.
  public var limit: Int64 = 0
  /// Where an earlier answer ended; nil for the beginning.
  public var start: ContinueToken?
  /// Which state is listed, or which one a watch begins behind.
  public var consistency = Consistency.newest
  /// Whether changes are wanted instead of a list.
  public var isWatch = false
  /// Whether a watch wants to be told from time to time how far it is.
  public var allowsBookmarks = false
  /// Whether a watch begins with the objects that there are.
  public var sendsInitialEvents = false
  /// Whether a bookmark says where the objects end that there were.
  public var marksInitialEvents = false
  /// After how many seconds a watch or a list ends; nil if the client says nothing.
  public var timeoutSeconds: Int64?

  /// Reads the options of a query, in the order in which kube-apiserver does, so that of several mistakes the same one is
  /// told.
  /// - Parameter version: the version of the kind that the path names.
  /// - Parameter path: where the request goes: an old path may mean a watch, and a single object.
  public init(
    _ query: QueryParameters, _ type: ResourceType, version: String, path: ObjectPath? = nil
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
      // Without a version, or from any, a watch begins with what there is.
      sendsInitialEvents = query.flag("sendInitialEvents") ?? ((revision ?? .zero) == .zero)
      marksInitialEvents = sendsInitialEvents && allowsBookmarks
      consistency = revision.map(Consistency.notOlderThan) ?? .newest
      return
    }
    guard let revision else { return }
    // What comes from any state comes out of a cache, and whole.
    if revision == .zero { limit = 0 }
    let isExact =
      query["resourceVersionMatch"] == "Exact"
      // A part of a list at a version is a part of the list at just that version.
      || ((query["resourceVersionMatch"] ?? "").isEmpty && limit > 0 && revision > .zero)
    consistency = isExact ? .exactly(revision) : .notOlderThan(revision)
  }

  /// A version as a revision of the store; nil for an empty text.
  public static func revision(_ version: String) throws(APIError) -> Revision? {
    if version.isEmpty { return nil }
    if version.utf8.first != UInt8(ascii: "+"), let number = UInt64(version) {
      // A watch begins with the next one, so that there must be one.
      return Revision(min(Int64(clamping: number), .max - 1))
    }
    throw .badRequest(
      "invalid resource version: resourceVersion: Invalid value: \(GoText.quoted(version)): "
        + GoText.errorMessage(number: version, "ParseUint"))
  }

  /// What does not go together.
  private static func errors(_ query: QueryParameters, isWatch: Bool) -> [FieldError] {
    let match = query["resourceVersionMatch"] ?? ""
    let initial = query["sendInitialEvents"]
    var errors: [FieldError] = []
    func forbid(_ field: String, _ message: String) {
      errors.append(.forbidden(field, message))
    }
    func rejectUnsupported(_ supported: [String]) {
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
