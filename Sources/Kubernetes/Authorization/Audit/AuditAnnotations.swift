public import Documents

/// What policies and webhooks have the audit log say of a request.
///
/// Used by one thread at a time, like the request that it belongs to.
public final class AuditAnnotations: @unchecked Sendable {
  private(set) var strings: [String: String] = [:]
  /// What `validationActions` of policies wants noted.
  private(set) var failures: [Value] = []

  /// There is nothing to say yet.
  public init() {}

  /// Adds a text; behind another one of the same name, unless that says it.
  public func add(_ name: String, _ text: String) {
    guard let known = strings[name] else {
      strings[name] = text
      return
    }
    if !known.split(separator: ",").contains(where: { $0.drop { $0 == " " } == text }) {
      strings[name] = "\(known), \(text)"
    }
  }

  /// Adds a validation that failed.
  public func add(failure: Value) { failures.append(failure) }

  /// Forgets everything: the request is looked at anew.
  public func removeAll() { (strings, failures) = ([:], []) }

  /// About how much memory they take.
  var byteCount: Int {
    strings.reduce(failures.count * 1_024) { $0 + 64 + $1.key.utf8.count + $1.value.utf8.count }
  }

  /// All of them, in the order of their names.
  var all: [(name: String, text: String)] {
    var all = strings
    if !failures.isEmpty {
      let text = String(decoding: Value.array(failures).json, as: UTF8.self)
      all["validation.policy.admission.k8s.io/validation_failure"] = text
    }
    return all.sorted { isOrdered($0.key, before: $1.key) }.map { ($0.key, $0.value) }
  }
}
