internal import KeelsonPrimitives

/// The CEL functions for URLs.
///
/// Source: "Kubernetes URL library" in https://kubernetes.io/docs/reference/using-api/cel.
enum URLFunctions {
  static let all: [Function] = others + parts

  private static let others: [Function] =
    [
      Function("url(string) -> kubernetes.URL") { values, frame in
        let text = try values.string(0, &frame)
        do throws(URLParts.ParseError) {
          return .extended(.url(try URLParts(parsing: text)))
        } catch {
          throw EvaluationError(
            "URL parse error during conversion from string: parse \(quoted(text)): \(error.reason)")
        }
      },
      Function("isURL(string) -> bool") { .bool(URLParts(try $0.string(0, &$1)) != nil) },
      Function("(kubernetes.URL).getQuery() -> map(string, list(string))") { values, frame in
        let url = try own(values)
        try frame.traverse(url.byteCount)
        let parameters = url.parameters
        try frame.charge(parameters.count)
        let entries = parameters.map { parameter in
          MapValue.Entry(
            key: .string(parameter.name),
            value: .list(ListValue(parameter.values.map { .string($0) })))
        }
        return try frame.map(entries)
      },
    ]

  private static let parts: [Function] = [
    part("getScheme") { $0.scheme }, part("getHost") { $0.host },
    part("getHostname") { $0.hostname }, part("getPort") { $0.port },
    part("getEscapedPath") { $0.escapedPath },
  ]

  private static func part(
    _ name: ByteString, _ part: @escaping @Sendable (URLParts) -> ByteString
  ) -> Function {
    Function("(kubernetes.URL).\(name)() -> string") { values, frame in
      let url = try own(values)
      try frame.traverse(url.byteCount)
      return .string(part(url))
    }
  }

  private static func own(_ values: [ExpressionValue]) throws -> URLParts {
    if case .url(let url) = try values.extended(0) { return url }
    throw EvaluationError.noOverload
  }
}
