internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonPrimitives
internal import KeelsonRequests

/// The query of a request to a kubelet. It is built from validated options, and never copied.
struct KubeletQuery {
  private var parameters: [(name: ByteString, value: ByteString)] = []

  /// The query with its question mark, or an empty string.
  var text: ByteString {
    parameters.isEmpty
      ? "" : "?" + parameters.map { "\($0.name)=\(escaped($0.value))" }.joined(separator: "&")
  }

  init(log query: QueryParameters, pod: ByteString) throws(APIError) {
    var errors: [FieldError] = []
    for name in ["follow", "previous", "timestamps"] where query.flag(name) == true {
      parameters.append((name, "true"))
    }
    for name in ["tailLines", "limitBytes", "sinceSeconds"] {
      guard let number = try query.number(name) else { continue }
      let allowsZero = name == "tailLines"
      if number < (allowsZero ? 0 : 1) {
        errors.append(
          .invalid(
            name, .integer(number), "must be greater than \(allowsZero ? "or equal to " : "")0"))
      }
      parameters.append((name, "\(number)"))
    }
    if let text = query["sinceTime"], !text.isEmpty {
      guard let time = Timestamp(text) else {
        throw .badRequest("sinceTime \(GoText.quoted(text)) is not an RFC 3339 time")
      }
      if query["sinceSeconds"] != nil {
        errors.append(
          .forbidden("[]", "at most one of `sinceTime` or `sinceSeconds` may be specified"))
      }
      parameters.append(("sinceTime", time.text))
    }
    if !errors.isEmpty { throw .invalid(group: "", kind: "PodLogOptions", name: pod, errors) }
  }

  /// - Parameter options: the admitted `PodExecOptions`, `PodAttachOptions` or `PodPortForwardOptions`.
  init(session options: Value) {
    parameters = options.list("command").map { ("command", $0.string ?? "") }
    for (option, name) in [
      ("stderr", "error"), ("stdin", "input"), ("stdout", "output"), ("tty", "tty"),
    ]
    where options[option] == true {
      parameters.append((name, "1"))
    }
    let ports = options.list("ports").compactMap(\.integerValue).map { "\($0)" }
    if !ports.isEmpty { parameters.append(("port", ports.joined(separator: ","))) }
  }
}
