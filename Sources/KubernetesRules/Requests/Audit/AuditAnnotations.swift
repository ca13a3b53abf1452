public import KeelsonDocuments
public import KeelsonPrimitives

/// The audit annotations that admission adds to one request. Like the request, it is used by one thread at a time.
public final class AuditAnnotations: @unchecked Sendable {
  package private(set) var strings: [ByteString: ByteString] = [:]
  /// The failed validations of policy bindings with the `Audit` action.
  package private(set) var failures: [Value] = []

  /// Whether the event has the request's body, so that it may also show what webhooks have changed in it.
  package let includesPatches: Bool

  public init(includesPatches: Bool = false) { self.includesPatches = includesPatches }

  /// Adds an annotation. Distinct values for the same name are joined with commas.
  public func add(_ name: ByteString, _ text: ByteString) {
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

  /// Replaces an annotation, or removes it.
  package func set(_ name: ByteString, _ text: ByteString?) { strings[name] = text }

  public func add(failure: Value) { failures.append(failure) }

  /// Adds the annotations of one object in a collection. As in kube-apiserver, the first value of a name stays.
  package func merge(_ other: AuditAnnotations) {
    strings.merge(other.strings) { first, _ in first }
    if failures.isEmpty { failures = other.failures }
  }

  package var isEmpty: Bool { strings.isEmpty && failures.isEmpty }

  public func removeAll() { (strings, failures) = ([:], []) }

  /// An estimate of the memory in use.
  package var byteCount: Int {
    strings.reduce(failures.count * 1_024) { $0 + 64 + $1.key.utf8.count + $1.value.utf8.count }
  }

  /// All annotations, sorted by name.
  package var all: [(name: ByteString, text: ByteString)] {
    var all = strings
    if !failures.isEmpty {
      let text = ByteString(decoding: Value.array(failures).json)
      all["validation.policy.admission.k8s.io/validation_failure"] = text
    }
    return all.sorted { $0.key < $1.key }.map { ($0.key, $0.value) }
  }
}
