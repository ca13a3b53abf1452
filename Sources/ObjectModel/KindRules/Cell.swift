package import KeelsonAPITypes
public import KeelsonDocuments
public import KeelsonPrimitives

/// Computes the content of one table column for an object.
public typealias CellOf<Object> = @Sendable (_ object: Object, _ context: CellContext) -> ByteString
public typealias Cell = CellOf<Value>

public struct CellContext: Sendable {
  /// The current time, in seconds since 1970. It is private, so that `ageLog` sees every use of it.
  private let now: Int64
  package var isWide: Bool
  package var ageLog: AgeLog?

  /// `isWide` is whether long values are printed in full.
  public init(now: Int64, isWide: Bool) {
    self.now = now
    self.isWide = isWide
  }

  /// Formats the time since a timestamp; `<unknown>` if it is missing.
  package func age(_ time: ByteString?) -> ByteString {
    guard let time, let seconds = Timestamp.seconds(time) else { return "<unknown>" }
    return age(since: seconds)
  }

  /// Formats the time since `start`, which is in seconds since 1970.
  package func age(since start: Int64) -> ByteString {
    ageLog?.append(start)
    return Age.text(now - start)
  }
}

/// The table cells of built-in kinds, as kube-apiserver prints them. The schema lists the columns and their order.
public enum Cells {

  public static let none = "<none>"
  package static let unset = "<unset>"
  public static let unknown = "<unknown>"

  /// Returns the text, or `missing` if there is none.
  package static func text(_ text: ByteString?, or missing: ByteString = none) -> ByteString {
    text.flatMap { $0.isEmpty ? nil : $0 } ?? missing
  }

  /// Joins the items, or returns `<none>`.
  package static func list(_ items: [ByteString], _ separator: ByteString = ",") -> ByteString {
    items.isEmpty ? none : items.joined(separator: separator)
  }

  /// Joins the first items, and appends the number of further items.
  /// - Parameter total: the number of all items, if `items` has only the first ones.
  package static func list(
    _ items: [ByteString], atMost count: Int, of total: Int? = nil, empty: ByteString
  )
    -> ByteString
  {
    if items.isEmpty { return empty }
    let text = items.prefix(count).joined(separator: ",")
    let more = (total ?? items.count) - count
    return more > 0 ? "\(text) + \(more) more..." : text
  }

  /// Formats labels as comma-separated `key=value` pairs, or `<none>`.
  public static func labels(_ labels: Value?) -> ByteString {
    list((labels?.object?.members ?? []).map { "\($0.name)=\(GoText.text($0.value))" })
  }

  /// Formats a label selector in kubectl's syntax, or `<none>`.
  public static func selector(_ selector: Value?) -> ByteString {
    let selector = MetaV1LabelSelector(selector ?? .null)
    var terms = selector.matchLabels.object.members.map {
      (key: $0.name, text: "\($0.name)=\(GoText.text($0.value))")
    }
    for expression in selector.matchExpressions {
      let key = expression.key
      let values = expression.values.sorted().joined(separator: ",")
      switch expression.operator {
      case "In": terms.append((key, "\(key) in (\(values))"))
      case "NotIn": terms.append((key, "\(key) notin (\(values))"))
      case "Exists": terms.append((key, key))
      case "DoesNotExist": terms.append((key, "!\(key)"))
      default: return "<error>"
      }
    }
    return list(terms.sorted { ($0.key, $0.text) < ($1.key, $1.text) }.map(\.text))
  }

  public static func boolValue(_ value: Value?, or missing: Bool) -> ByteString {
    ByteString(value?.boolValue ?? missing)
  }
}

extension Cells {
  /// Formats the load balancer's ingress addresses, truncated to 16 characters unless the table is wide.
  package static func balancers(_ status: LoadBalancerStatus, _ context: CellContext) -> ByteString
  {
    let addresses = Set(status.ingress.map { $0.ip.isEmpty ? $0.hostname : $0.ip })
    let text = addresses.subtracting([""]).sorted().joined(separator: ",")
    return !context.isWide && text.count > 16 ? text.prefix(13) + "..." : text
  }
}
