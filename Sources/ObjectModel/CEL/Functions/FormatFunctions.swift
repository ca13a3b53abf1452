internal import KeelsonPrimitives

/// The CEL functions for named string formats.
///
/// Source: "Kubernetes format library" in https://kubernetes.io/docs/reference/using-api/cel.
enum FormatFunctions {
  static let all: [Function] = others + named

  private static let others: [Function] =
    [
      Function("format.named(string) -> optional(kubernetes.NamedFormat)") { values, _ in
        .optional(NamedFormat(try values.string(0)).map { .extended(.format($0)) })
      },
      Function("(kubernetes.NamedFormat).validate(string) -> optional(list(string))") {
        values, frame in
        guard case .format(let format) = try values.extended(0) else {
          throw EvaluationError.noOverload
        }
        let text = try values.string(1)
        // The formats' regular expressions have about 40 states, so charge a full unit per byte.
        try frame.charge(text.utf8.count)
        let errorMessages = format.errorMessages(text)
        if errorMessages.isEmpty { return .optional(nil) }
        return .optional(.list(ListValue(errorMessages.map { .string($0) })))
      },
    ]

  private static let named: [Function] = NamedFormat.names.compactMap {
    (name: ByteString) -> Function? in
    guard let format = NamedFormat(name) else { return nil }
    return Function("format.\(name)() -> kubernetes.NamedFormat") { _, _ in
      .extended(.format(format))
    }
  }
}
