public import Documents

/// The audit annotations that admission adds to one request. Like the request, it is used by one thread at a time.
public final class AuditAnnotations: @unchecked Sendable {
  private(set) var strings: [String: String] = [:]
  /// The failed validations of policy bindings with the `Audit` action.
  private(set) var failures: [Value] = []

  public init() {}

  /// Adds an annotation. Distinct values for the same name are joined with commas.
  public func add(_ name: String, _ text: String) {
    guard WorkBudget.spend(steps: strings[name]?.utf8.count ?? 0, bytes: text.utf8.count) else {
      return
    }
    guard let known = strings[name] else {
      strings[name] = text
      return
    }
    if !known.split(separator: ",").contains(where: { $0.drop { $0 == " " } == text }) {
      strings[name] = "\(known), \(text)"
    }
  }

  public func add(failure: Value) { failures.append(failure) }

  public func removeAll() { (strings, failures) = ([:], []) }

  /// An estimate of the memory in use.
  var byteCount: Int {
    strings.reduce(failures.count * 1_024) { $0 + 64 + $1.key.utf8.count + $1.value.utf8.count }
  }

  /// All annotations, sorted by name.
  var all: [(name: String, text: String)] {
    var all = strings
    if !failures.isEmpty {
      let text = String(decoding: Value.array(failures).json, as: UTF8.self)
      all["validation.policy.admission.k8s.io/validation_failure"] = text
    }
    return all.sorted { isOrdered($0.key, before: $1.key) }.map { ($0.key, $0.value) }
  }
}
