package import KeelsonDocuments
package import KeelsonPrimitives

extension Value {
  /// The object without its managedFields.
  package var withoutManagers: Value {
    changed("metadata") { $0["managedFields"] = nil }
  }

  /// The fields that Kubernetes 1.37 sets by itself, by kind. The recordings are of 1.36.
  package static let fieldsSinceRecordings: [ByteString: [ByteString]] = [
    "StatefulSet": ["spec", "updateStrategy", "rollingUpdate", "maxUnavailable"],
    "HorizontalPodAutoscaler": ["metadata", "generation"],
    "CSIDriver": ["spec", "preventPodSchedulingIfMissing"], "CSINode": ["status"],
  ]

  /// The object as the recorded server would have stored it.
  package var withoutNewFields: Value {
    guard let path = Self.fieldsSinceRecordings[string("kind")],
      value(at: path) != nil
    else { return self }
    return with(path: path[...], nil)
  }

  /// The object with its managedFields sorted as strings. They are normally ordered by time, which is masked.
  package var withSortedManagers: Value {
    let managers = list("metadata", "managedFields").sorted {
      ($0.string("manager"), $0.string("operation")) < (
        $1.string("manager"), $1.string("operation")
      )
    }
    return changed("metadata") { $0["managedFields"] = .array(managers) }
  }

  /// A `Status` without the struct diff that ends its messages.
  package var withoutStructures: Value {
    func cut(_ value: Value) -> Value {
      let text = value.string("message")
      let end = text.firstRange(of: "\n@@")?.lowerBound ?? text.endIndex
      return value.changed { $0["message"] = .string(ByteString(text[..<end])) }
    }
    return cut(self).changed { $0["causes"] = .array(list("causes").map(cut)) }
  }

  /// Returns the value with changed fields, at the top level or in the map under `name`. The value is unchanged if that
  /// is not a map.
  private func changed(_ name: ByteString? = nil, _ change: (inout Value.Object) -> Void) -> Value {
    guard case .object(var object) = self else { return self }
    if let name {
      guard let inner = object[name]?.object else { return self }
      object[name] = Value.object(inner).changed(nil, change)
    } else {
      change(&object)
    }
    return .object(object)
  }

  /// Returns a recorded value with its masks filled in.
  /// - Parameter version: replaces `<version>`; nil omits it.
  package func unmasked(version: Int64?) -> Value {
    switch self {
    case "<port>": return 30_500
    case "<version>": return version.map { .string(ByteString($0)) } ?? .null
    case .string(let text):
      return .string(
        text.replacing("<uid>", with: "11111111-2222-4333-8444-000000000000")
          .replacing("<time>", with: "2026-01-02T03:04:05Z").replacing("<ip>", with: "10.0.0.9")
          .replacing("<random>", with: "abcde"))
    case .array(let elements): return .array(elements.map { $0.unmasked(version: version) })
    case .object(let object):
      return .object(
        Value.Object(
          keepingLast: object.members.map { .init($0.name, $0.value.unmasked(version: version)) }))
    default: return self
    }
  }
}
