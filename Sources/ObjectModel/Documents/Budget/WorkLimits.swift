/// The limits of a request's `WorkBudget`.
public enum WorkLimits {
  /// The steps of work for one request, which then gets 413. A step is about 10 ns of work, or a
  /// tenth of a CEL cost unit. The limit lies above the CEL cost that Kubernetes allows for one
  /// object.
  public static let workSteps = 120_000_000
  /// The bytes that a request may produce beyond its input, such as defaults and messages. Beyond
  /// it, the request gets 413.
  public static let workBytes = 16 * 1024 * 1024
  /// The depth of those recursions that the nesting of a document does not bound. Beyond it, the
  /// request gets 413.
  public static let workDepth = 1_000
  /// The steps for presenting one stored object. A deletion does that a few times. Beyond it, the
  /// rest is omitted, and YAML is written as JSON.
  public static let presentationSteps = 15_000_000
}
