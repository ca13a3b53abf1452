internal import KeelsonDocuments
internal import KeelsonPrimitives

/// The CEL accessors for the components of timestamps and durations.
///
/// Source: https://github.com/google/cel-spec/blob/master/doc/langdef.md, "Timestamps and durations".
enum TimeFunctions {
  static let all: [Function] = calendar.flatMap { $0 } + whole

  private static let calendar: [[Function]] =
    [
      part("getFullYear") { $0.year }, part("getMonth") { $0.month - 1 },
      part("getDate") { $0.day },
      part("getDayOfMonth") { $0.day - 1 }, part("getDayOfWeek") { $0.weekday },
      part("getDayOfYear") { $0.dayOfYear }, part("getHours") { $0.hour },
      part("getMinutes") { $0.minute }, part("getSeconds") { $0.second },
    ]

  private static let whole: [Function] =
    [
      Function("(timestamp).getMilliseconds() -> int") { values, _ in
        .int(Int64(try timestamp(values).nanoseconds / 1_000_000))
      },
      Function("(timestamp).getMilliseconds(string) -> int") { values, frame in
        let time = try timestamp(values)
        // The zone changes nothing, but it must exist.
        try frame.charge(10)
        _ = try TimeZone.offset(values.string(1), at: time.seconds, frame.zones)
        return .int(Int64(time.nanoseconds / 1_000_000))
      },
      Function("(duration).getHours() -> int") { values, _ in
        .int(try span(values) / 3_600_000_000_000)
      },
      Function("(duration).getMinutes() -> int") { values, _ in
        .int(try span(values) / 60_000_000_000)
      },
      Function("(duration).getSeconds() -> int") { values, _ in
        .int(try span(values) / 1_000_000_000)
      },
      Function("(duration).getMilliseconds() -> int") { values, _ in
        .int(try span(values) / 1_000_000)
      },
    ]

  private static func part(
    _ name: ByteString, _ part: @escaping @Sendable (CivilTime) -> Int
  ) -> [Function] {
    [
      Function("(timestamp).\(name)() -> int") { values, _ in
        .int(Int64(part(CivilTime(seconds: try timestamp(values).seconds))))
      },
      Function("(timestamp).\(name)(string) -> int") { values, frame in
        let seconds = try timestamp(values).seconds
        try frame.charge(10)
        let offset = try TimeZone.offset(values.string(1), at: seconds, frame.zones)
        return .int(Int64(part(CivilTime(seconds: seconds + offset))))
      },
    ]
  }

  private static func timestamp(_ values: [ExpressionValue]) throws -> Timestamp {
    if case .timestamp(let timestamp, _) = values[0] { return timestamp }
    throw EvaluationError.noOverload
  }

  private static func span(_ values: [ExpressionValue]) throws -> Int64 {
    if case .duration(let span) = values[0] { return span }
    throw EvaluationError.noOverload
  }
}
