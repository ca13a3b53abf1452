import KeelsonPrimitives
import Synchronization
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonDocuments
@testable import KeelsonSerialization
@testable import KeelsonStoredObjects

@Suite("Deleting objects")
struct ObjectDeletionTests {
  static let now: Int64 = 1_700_000_000

  /// Returns a store with one object, whose kind may be omitted.
  private func store(_ key: ByteString, _ json: ByteString) -> FakeStore {
    let store = FakeStore()
    store.state.withLock { $0.set(Bytes(key.utf8), Self.typed(json, key)) }
    return store
  }

  /// Returns the object with the kind that its key implies.
  private static func typed(_ json: ByteString, _ key: ByteString) -> Bytes {
    guard let type = ResourceTable.kubernetes.type(ofKey: Bytes(key.utf8)),
      var object = (try? Value(json: Bytes(json.utf8)))?.object
    else { return Bytes(json.utf8) }
    object["apiVersion"] = .string(type.apiVersion(type.versions[0]))
    object["kind"] = .string(type.kind)
    return Value.object(object).json
  }

  private func deletion(_ store: FakeStore) -> ObjectDeletion<FakeStore> {
    ObjectDeletion(in: store, now: { Self.now + store.state.withLock(\.seconds) })
  }

  private func type(_ name: ByteString) throws -> ResourceType {
    try #require(ResourceTable.kubernetes.type(named: name))
  }

  @Test("an object is deleted, and a missing one is reported as absent")
  func plain() async throws {
    let store = store("/registry/configmaps/a/b", #"{"metadata":{"name":"b"}}"#)
    var deletion = deletion(store)
    deletion.isDryRun = true
    #expect(try await deletion.delete(type("cm"), namespace: "a", name: "b") == .deleted)
    #expect(store.keys.count == 1)
    deletion.isDryRun = false
    #expect(try await deletion.delete(type("cm"), namespace: "a", name: "b") == .deleted)
    #expect(store.keys.isEmpty)
    #expect(try await deletion.delete(type("cm"), namespace: "a", name: "b") == .absent)
  }

  @Test("finalizers block the deletion of an object, which is marked once")
  func finalizers() async throws {
    let key = "/registry/configmaps/a/b"
    let store = store(
      key, #"{"metadata":{"finalizers":["x/y"],"generation":3,"name":"b"},"data":{"k":"v"}}"#)
    let held = DeletionOutcome.held(finalizers: ["x/y"])
    #expect(try await deletion(store).delete(type("cm"), namespace: "a", name: "b") == held)
    let marked = try #require(try store.object(key))
    #expect(marked[path: "metadata", "deletionTimestamp"] == .string(Timestamp.text(Self.now)))
    #expect(marked[path: "metadata", "deletionGracePeriodSeconds"] == 0)
    #expect(marked[path: "metadata", "generation"] == 4)
    #expect(marked[path: "data", "k"] == "v")
    #expect(marked[path: "metadata", "resourceVersion"] == nil)
    var forced = deletion(store)
    forced.isForced = true
    #expect(try await forced.delete(type("cm"), namespace: "a", name: "b") == held)
    #expect(store.state.withLock { $0.puts } == 1)
  }

  @Test("an object that is being deleted gets no more finalizers")
  func late() async throws {
    func map(_ finalizers: ByteString) -> ByteString {
      "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: b, finalizers: [\(finalizers)]}\n"
    }
    let store = FakeStore()
    _ = try await importing(map("x/y"), into: store)
    _ = try await deletion(store).delete(type("cm"), namespace: "default", name: "b")
    let refused = try await importing(map("x/y, x/z"), into: store)
    #expect(refused.lines.count == 1)
    #expect(refused.lines[0].contains(#"metadata.finalizers: Forbidden: no new finalizers"#))
    #expect(refused.lines[0].contains(#"{"x/z"}"#))
    let warning =
      "Warning: test.yaml:1:1: configmap/b: it is being deleted; repeat this when it has gone"
    #expect(
      try await importing(map("x/y"), into: store).lines == [warning, "configmap/b unchanged"])
  }

  @Test("a running pod gets its grace period, unless deletion is forced or the pod has terminated")
  func pods() async throws {
    let key = "/registry/pods/a/b"
    let pod =
      #"{"metadata":{"name":"b"},"spec":{"nodeName":"n1","terminationGracePeriodSeconds":7},"#
    let running = store(key, pod + #""status":{"phase":"Running"}}"#)
    #expect(
      try await deletion(running).delete(type("po"), namespace: "a", name: "b")
        == .stopping(node: "n1", graceSeconds: 7))
    #expect(
      try running.object(key)?[path: "metadata", "deletionTimestamp"]
        == .string(Timestamp.text(Self.now + 7)))
    var forced = deletion(running)
    forced.isForced = true
    #expect(try await forced.delete(type("po"), namespace: "a", name: "b") == .deleted)
    let ended = store(key, pod + #""status":{"phase":"Succeeded"}}"#)
    #expect(try await deletion(ended).delete(type("po"), namespace: "a", name: "b") == .deleted)
    let waiting = store(key, #"{"metadata":{"name":"b"},"spec":{}}"#)
    #expect(try await deletion(waiting).delete(type("po"), namespace: "a", name: "b") == .deleted)
  }

  @Test("a namespace is left to its controller, and the initial namespaces cannot be deleted")
  func namespaces() async throws {
    let store = store(
      "/registry/namespaces/a",
      #"{"metadata":{"name":"a"},"spec":{"finalizers":["kubernetes"]},"status":{"phase":"Active"}}"#
    )
    #expect(
      try await deletion(store).delete(type("ns"), namespace: nil, name: "a")
        == .emptying(finalizers: ["kubernetes"]))
    let marked = try #require(try store.object("/registry/namespaces/a"))
    #expect(marked[path: "status", "phase"] == "Terminating")
    #expect(marked[path: "metadata", "deletionTimestamp"] != nil)
    let first = self.store("/registry/namespaces/default", #"{"metadata":{"name":"default"}}"#)
    #expect(
      try await deletion(first).delete(type("ns"), namespace: nil, name: "default")
        == .rejected("this namespace may not be deleted"))
    // The first request only marks the namespace, whatever its finalizers.
    let empty = self.store("/registry/namespaces/b", #"{"metadata":{"name":"b"}}"#)
    for outcome in [DeletionOutcome.emptying(finalizers: []), .deleted] {
      #expect(try await deletion(empty).delete(type("ns"), namespace: nil, name: "b") == outcome)
    }
  }

  @Test("an object of an unserved version is deleted unless it has finalizers")
  func formerVersions() async throws {
    let key = "/registry/configmaps/a/b"
    for (start, outcome) in [
      ("", DeletionOutcome.deleted), (#""apiVersion":"v0","kind":"ConfigMap","#, .deleted),
    ] {
      let store = FakeStore()
      store.state.withLock {
        $0.set(Bytes(key.utf8), Bytes("{\(start)\"metadata\":{\"name\":\"b\"}}".utf8))
      }
      #expect(try await deletion(store).delete(type("cm"), namespace: "a", name: "b") == outcome)
      #expect(store.keys.isEmpty)
      store.state.withLock {
        $0.set(
          Bytes(key.utf8),
          Bytes("{\(start)\"metadata\":{\"name\":\"b\",\"finalizers\":[\"x/y\"]}}".utf8))
      }
      var forced = deletion(store)
      forced.isForced = true
      guard case .rejected = try await forced.delete(type("cm"), namespace: "a", name: "b") else {
        Issue.record("what finalizers hold is deleted")
        continue
      }
      #expect(store.keys == [key])
    }
  }

  @Test("a deletion that conflicts is retried, up to a limit")
  func conflicts() async throws {
    let key = "/registry/configmaps/a/b"
    let store = store(key, #"{"metadata":{"name":"b"}}"#)
    store.state.withLock {
      $0.beforePut = { state, key in
        if state.puts == 1 {
          state.set(
            key,
            Self.typed(
              #"{"metadata":{"finalizers":["late"],"name":"b"}}"#,
              ByteString(decoding: key)))
        }
      }
    }
    #expect(
      try await deletion(store).delete(type("cm"), namespace: "a", name: "b")
        == .held(finalizers: ["late"]))
    let plain = Self.typed(#"{"metadata":{"name":"b"}}"#, key)
    store.state.withLock {
      $0.set(Bytes(key.utf8), plain)
      $0.beforePut = { state, key in
        state.set(key, plain)
        state.seconds += 8
      }
    }
    let outcome = try await deletion(store).delete(type("cm"), namespace: "a", name: "b")
    #expect(outcome == .rejected("others changed it 8 times meanwhile; try again"))
    #expect(store.keys == [key])
  }

  @Test("an object above the request limit is marked for its finalizers")
  func oversized() async throws {
    let data = ByteString(repeating: "x", count: ProtocolLimits.requestBytes)
    let store = store(
      "/registry/configmaps/a/b",
      #"{"data":{"k":"\#(data)"},"metadata":{"finalizers":["x.io/y"],"name":"b"}}"#)
    #expect(
      try await deletion(store).delete(type("cm"), namespace: "a", name: "b")
        == .held(finalizers: ["x.io/y"]))
  }

  @Test("an unreadable object is deleted only by force")
  func unreadable() async throws {
    let store = store("/registry/secrets/a/b", "k8s:enc:aescbc:v1:key1:xxxx")
    guard
      case .rejected(let reason) = try await deletion(store).delete(
        type("secrets"), namespace: "a", name: "b")
    else {
      Issue.record("it was not refused")
      return
    }
    #expect(reason.contains("encrypted (aescbc:v1:key1)"))
    var forced = deletion(store)
    forced.isForced = true
    #expect(try await forced.delete(type("secrets"), namespace: "a", name: "b") == .deleted)
  }

  @Test("an object stored as protobuf is marked in protobuf")
  func protobuf() async throws {
    let type = try type("deploy")
    let object = try Value(
      json: Bytes(
        #"{"apiVersion":"apps/v1","kind":"Deployment","metadata":{"name":"b","namespace":"a","finalizers":["x/y"]},"spec":{"replicas":2}}"#
          .utf8))
    let store = FakeStore()
    let key = type.key(namespace: "a", name: "b")
    let bytes = try ObjectCodec.encodeForStorage(object, type).bytes
    store.state.withLock { $0.set(key, bytes) }
    #expect(
      try await deletion(store).delete(type, namespace: "a", name: "b")
        == .held(finalizers: ["x/y"]))
    let record = try #require(try await store.record(key))
    guard case .protobuf(let marked) = StoredValue(record.value) else {
      Issue.record("it is no longer in the binary form")
      return
    }
    #expect(
      marked.value[path: "metadata", "deletionTimestamp"] == .string(Timestamp.text(Self.now)))
    #expect(marked.value[path: "spec", "replicas"] == 2)
  }
}
