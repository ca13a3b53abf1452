import KeelsonCEL
import KeelsonDocuments
import KeelsonPrimitives

extension ExpressionValue {
  /// The value with its type, so that `1`, `1u` and `1.0` differ; entries of maps are in the order of their keys.
  var described: ByteString {
    switch self {
    case .null: return "null"
    case .bool(let boolValue): return "\(boolValue)"
    case .int(let number): return "\(number)"
    case .uint(let number): return "\(number)u"
    case .double(let number): return "\(number)d"
    case .string(let text): return "'\(text)'"
    case .bytes(let bytes): return "b\(bytes)"
    case .timestamp(let time, _): return time.nanoText
    case .duration(let nanoseconds): return "\(nanoseconds)ns"
    case .list(let list):
      let parts = ((try? list.elements()) ?? []).map(\.described)
      return "[\(parts.joined(separator: ", "))]"
    case .map(let map):
      let parts = ((try? map.entries()) ?? []).map { "\($0.key.described): \($0.value.described)" }
      return "{\(parts.sorted().joined(separator: ", "))}"
    case .type(let name): return "type \(name)"
    case .optional(let value): return "optional(\(value?.described ?? ""))"
    case .extended: return typeName
    }
  }
}

/// Returns an expression's value, its evaluation error, or its compile error.
func outcome(
  _ source: ByteString, _ variables: [(ExpressionVariable, ExpressionValue?)] = [],
  checking: Expression.Checking = .language, timeZones: TimeZoneSource? = nil
) -> ByteString {
  do throws(ExpressionIssues) {
    let expression = try Expression(source, variables: variables.map(\.0), checking: checking)
    var budget = CostBudget()
    do throws(EvaluationError) {
      return try expression.evaluate(
        variables.map(\.1), budget: &budget, timeZones: timeZones
      ).described
    } catch {
      return "error: \(error.message)"
    }
  } catch {
    return "refused: \(error.issues[0].message)"
  }
}
