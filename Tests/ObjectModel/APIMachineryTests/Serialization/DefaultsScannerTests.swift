import KeelsonPrimitives
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonDocuments
@testable import KeelsonKinds
@testable import KeelsonSerialization

@Suite("The scan for missing defaults")
struct DefaultsScannerTests {
  private static let kinds = ResourceTable.kubernetes.types.filter { StoredForm($0) != nil }

  private static let pod = """
    {"apiVersion": "v1", "kind": "Pod",
     "metadata": {"name": "web", "annotations": {"owner": "shop"}},
     "spec": {"serviceAccountName": "web", "volumes": [{"name": "a"}, {"name": "b", "secret": {"secretName": "b"}}],
       "containers": [{"name": "web", "image": "web:1", "ports": [{"containerPort": 80}],
         "resources": {"limits": {"cpu": "1", "memory": "1Gi"}}, "livenessProbe": {"httpGet": {"port": 80}},
         "env": [{"name": "A", "valueFrom": {"fieldRef": {"fieldPath": "metadata.name"}}}]}]},
     "status": {"podIP": "10.0.0.1"}}
    """

  private func defaulted(_ object: Value, _ type: ResourceType) -> Value {
    let owned = type.strategy.withOwnedDefaults(
      type.strategy.normalize(object), now: "2026-01-01T00:00:00Z")
    let filled = ObjectDefaults.defaulted(owned, type.storageSchema!)
    return type.strategy.prepareForRead(filled, stored: object, prefersIPv6: false)
  }

  /// Stores an object, and returns the scanner's verdict beside that of decoding and defaulting.
  private func verdicts(_ object: Value, _ type: ResourceType) throws -> (
    scanned: Bool, decoded: Bool
  ) {
    let bytes = try ObjectCodec.encode(object, as: .protobuf).bytes
    let stored = try #require(StoredValue(bytes).object)
    let result = defaulted(stored, type)
    let isComplete =
      result == stored || result == ObjectDefaults.normalized(stored, type.storageSchema!)
    return (DefaultsScanner.isComplete(bytes, type), isComplete)
  }

  /// Returns each copy of a value in which one field is missing, zero or different.
  private func variants(of value: Value) -> [Value] {
    switch value {
    case .object(let object):
      return object.members.filter {
        $0.name != "kind" && $0.name != "apiVersion" || object["metadata"] == nil
      }
      .flatMap { member in
        [value.with(member.name, nil)]
          + variants(of: member.value).map { value.with(member.name, $0) }
      }
    case .array(let elements):
      return elements.indices.flatMap { index in
        variants(of: elements[index]).map { variant in
          var changed = elements
          changed[index] = variant
          return .array(changed)
        }
      }
    case .integer: return [0, -1]
    case .bool(let isSet): return [.bool(!isSet)]
    default: return []
    }
  }

  @Test("has a bit for each field")
  func fieldCounts() {
    #expect(KubernetesSchema.shared.types.allSatisfy { $0.fields.count <= 64 })
  }

  @Test("never takes a generated object for complete that lacks a default", arguments: 1...3)
  func generated(seed: UInt64) throws {
    var complete = 0
    var recognized = 0
    var incomplete = 0
    for (place, type) in Self.kinds.enumerated() where !type.strategy.traits.defaultsWholeObjects {
      var generator = ObjectGenerator(seed: seed * 10_000 + UInt64(place))
      let bare = generator.object(try #require(type.storageSchema))
      let filled = defaulted(bare, type)
      let changed = variants(of: filled).shuffled(using: &generator.random).prefix(12)

      for object in [bare, filled] + changed {
        let (scanned, decoded) = try verdicts(object, type)
        #expect(decoded || !scanned, "seed \(seed): \(object.jsonText)")
        if decoded { complete += 1 } else { incomplete += 1 }
        if scanned { recognized += 1 }
      }
    }
    #expect(incomplete > 20)
    #expect(recognized * 10 > complete * 9)
  }

  @Test("agrees with decoding for each change to a pod")
  func pods() throws {
    let type = try #require(Self.kinds.first { $0.kind == "Pod" })
    let pod = defaulted(try Value(json: Bytes(Self.pod.utf8)), type)
    let additions = [
      pod.with(path: ["spec", "hostNetwork"], true),
      pod.with(path: ["spec", "resources", "limits", "cpu"], "2"),
      pod.with(path: ["spec", "serviceAccount"], "other"),
      pod.with(path: ["status", "podIP"], "10.0.0.2"),
      pod.with(path: ["metadata", "annotations", "pod.beta.kubernetes.io/init-containers"], "[]"),
    ]

    #expect(try verdicts(pod, type) == (true, true))
    for object in additions {
      #expect(try verdicts(object, type) == (false, false), "\(object.jsonText)")
      #expect(try verdicts(defaulted(object, type), type) == (true, true), "\(object.jsonText)")
    }
    // Servers always store a status, so the scan leaves a pod without one to the decoder.
    for object in variants(of: pod) where object["status"] != nil {
      let (scanned, decoded) = try verdicts(object, type)
      #expect(scanned == decoded, "\(object.jsonText)")
    }
  }
}
