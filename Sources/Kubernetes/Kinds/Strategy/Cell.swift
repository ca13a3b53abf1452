public import Documents
public import Primitives

/// Computes the content of one table column for an object.
public typealias Cell = @Sendable (_ object: Value, _ context: CellContext) -> ByteString

public struct CellContext: Sendable {
  /// The current time, in seconds since 1970.
  var now: Int64
  var isWide: Bool

  /// `isWide` is whether long values are printed in full.
  public init(now: Int64, isWide: Bool) {
    self.now = now
    self.isWide = isWide
  }

  /// Formats the time since a timestamp; `<unknown>` if it is missing.
  func age(_ time: Value?) -> ByteString {
    guard let text = time?.string, let seconds = Timestamp.seconds(text) else { return "<unknown>" }
    return Age.text(now - seconds)
  }
}

/// The table cells of built-in kinds, as kube-apiserver prints them. The schema lists the columns and their order.
public enum Cells {

  /// Merges two sets of cells. The second takes precedence for a column that both have.
  static func joined(_ first: [ByteString: Cell], _ second: [ByteString: Cell]) -> [ByteString:
    Cell]
  {
    first.merging(second) { $1 }
  }

  public static let none = "<none>"
  static let unset = "<unset>"
  public static let unknown = "<unknown>"

  /// Joins the items, or returns `<none>`.
  static func list(_ items: [ByteString], _ separator: ByteString = ",") -> ByteString {
    items.isEmpty ? none : items.joined(separator: separator)
  }

  /// Joins the first items, and appends the number of further items.
  /// - Parameter total: the number of all items, if `items` has only the first ones.
  static func list(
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
    var terms = (selector?["matchLabels"]?.object?.members ?? []).map {
      (key: $0.name, text: "\($0.name)=\(GoText.text($0.value))")
    }
    for expression in selector?["matchExpressions"]?.elements ?? [] {
      let key = expression.string("key")
      let values = expression.list("values").compactMap(\.string).sorted().joined(separator: ",")
      switch expression.string("operator") {
      case "In": terms.append((key, "\(key) in (\(values))"))
      case "NotIn": terms.append((key, "\(key) notin (\(values))"))
      case "Exists": terms.append((key, key))
      case "DoesNotExist": terms.append((key, "!\(key)"))
      default: return "<error>"
      }
    }
    return list(terms.sorted { ($0.key, $0.text) < ($1.key, $1.text) }.map(\.text))
  }

  static func names(_ containers: [Value]) -> ByteString {
    containers.map { $0.string("name") }.joined(separator: ",")
  }

  static func images(_ containers: [Value]) -> ByteString {
    containers.map { $0.string("image") }.joined(separator: ",")
  }

  static func isTrue(_ condition: ByteString, in object: Value) -> Bool {
    object.list("status", "conditions").contains {
      $0.string("type") == condition && $0.string("status") == "True"
    }
  }

  static func isDeleted(_ object: Value) -> Bool {
    object[path: "metadata", "deletionTimestamp"] != nil
  }

  public static func boolValue(_ value: Value?, or missing: Bool) -> ByteString {
    ByteString(value?.boolValue ?? missing)
  }
}
