import Foundation
import KeelsonEtcdProtocol
import KeelsonProcessHarness
import KeelsonTestSupport
import SwiftProtobuf
import Synchronization
import Testing

@Suite(
  "migration from a live etcd to Keelson",
  .enabled(if: Programs.hasPeers, Comment(rawValue: Programs.peersReason)),
  .serialized)
struct MigrationTests {
  /// Returns keys, values and leases, but not revisions, which differ between servers.
  private static func content(_ server: ServerProcess) async throws -> [Data: [Data]] {
    let store = try await WireClient(port: server.clientPort)
    let all = try await store.range(
      .with {
        $0.key = Data([0])
        $0.rangeEnd = Data([0])
      })
    return Dictionary(
      uniqueKeysWithValues: all.kvs.map { ($0.key, [$0.value, Data("\($0.lease)".utf8)]) })
  }

  /// Fills a store with `count` keys, some on a lease, and users.
  private static func fill(_ store: WireClient, count: Int) async throws -> Int64 {
    let lease: Etcdserverpb_LeaseGrantResponse = try await store.call(
      "Lease/LeaseGrant", Etcdserverpb_LeaseGrantRequest.with { $0.ttl = 5_000 })
    for page in 0..<count / 100 {
      _ = try await store.commit(
        .with {
          $0.success = (0..<100).map { number in
            .with {
              $0.requestPut.key = Data("key/\(page)/\(number)".utf8)
              $0.requestPut.value = Data(String(repeating: "v\(number)", count: 200).utf8)
              $0.requestPut.lease = number == 7 ? lease.id : 0
            }
          }
        })
    }
    let _: Etcdserverpb_AuthRoleAddResponse = try await store.call(
      "Auth/RoleAdd", Etcdserverpb_AuthRoleAddRequest.with { $0.name = "reader" })
    let _: Etcdserverpb_AuthRoleGrantPermissionResponse = try await store.call(
      "Auth/RoleGrantPermission",
      Etcdserverpb_AuthRoleGrantPermissionRequest.with {
        $0.name = "reader"
        $0.perm.key = Data("key/".utf8)
        $0.perm.rangeEnd = Data("key0".utf8)
      })
    let _: Etcdserverpb_AuthUserAddResponse = try await store.call(
      "Auth/UserAdd",
      Etcdserverpb_AuthUserAddRequest.with {
        $0.name = "ann"
        $0.password = "a"
      })
    let _: Etcdserverpb_AuthUserGrantRoleResponse = try await store.call(
      "Auth/UserGrantRole",
      Etcdserverpb_AuthUserGrantRoleRequest.with {
        $0.user = "ann"
        $0.role = "reader"
      })
    return lease.id
  }

  /// Writes until cancelled: pairs of keys with equal values, single deletes and range deletes.
  private static func write(_ store: WireClient) async throws {
    var number = 0
    while !Task.isCancelled {
      number += 1
      let text = Data("\(number)".utf8)
      _ = try await store.commit(
        .with {
          $0.success = ["left", "right", "key/1/\(number % 100)"].map { key in
            .with {
              $0.requestPut.key = Data(key.utf8)
              $0.requestPut.value = text
            }
          }
        })
      if number % 10 == 0 {
        let _: Etcdserverpb_DeleteRangeResponse = try await store.call(
          "KV/DeleteRange",
          Etcdserverpb_DeleteRangeRequest.with {
            $0.key = Data("key/\(number / 10)/".utf8)
            $0.rangeEnd = Data("key/\(number / 10)/5".utf8)
          })
      }
      try? await Task.sleep(for: .milliseconds(2))
    }
  }

  /// Reads two keys that are always written together until they have had 20 values, and expects that they never differ.
  private static func expectPairsStayTogether(_ target: ServerProcess) async throws {
    let store = try await WireClient(port: target.clientPort)
    var seen: Set<Data> = []
    try await waitUntil("changes to reach the target") {
      let values = try await store.range(
        .with {
          $0.key = Data("left".utf8)
          $0.rangeEnd = Data("rights".utf8)
        }
      ).kvs.map(\.value)
      #expect(values.isEmpty || values == [values[0], values[0]])
      seen.formUnion(values)
      return seen.count >= 20
    }
  }

  private static func migrate(
    _ source: ServerProcess, _ target: ServerProcess, _ options: [String]
  ) throws -> ChildProcess {
    // On a busy machine etcd was seen to hold up puts and reads for 3 s and more.
    try ChildProcess(
      try Programs.ours("keelsonctl"),
      ["--endpoints", target.endpoint, "--command-timeout", "20s", "migrate-from"] + options
        + [source.endpoint],
      in: target.folder.path)
  }

  @Test("interrupted and restarted under writes, it leaves both stores equal")
  func moves() async throws {
    let (source, target) = (try ServerProcess(.etcd), try ServerProcess(.keelson))
    defer {
      source.kill()
      target.kill()
    }
    try await source.start()
    try await target.start()
    let store = try await WireClient(port: source.clientPort)
    let lease = try await Self.fill(store, count: 2_000)
    let writer = Task { try await Self.write(store) }
    defer { writer.cancel() }

    let first = try Self.migrate(source, target, [])
    let isFollowing = try await first.wait(seconds: 30) { $0.errors.contains("copied ") }
    #expect(isFollowing, "\(first.errors)")
    first.kill()

    let refused = try Self.migrate(source, target, ["--cut-over"])
    #expect(try await refused.wait(seconds: 30) == 1)
    #expect(refused.errors.contains("--overwrite"), "\(refused.errors)")

    // An interruption might leave behind a key that the source does not have.
    let there = try await WireClient(port: target.clientPort)
    try await there.put("key/stray", "")
    let second = try Self.migrate(
      source, target, ["--overwrite", "--cut-over", "--quiet", "6s"])
    let isWaiting = try await second.wait(seconds: 30) { $0.errors.contains("waiting until") }
    #expect(isWaiting, "\(second.errors)")
    try await Self.expectPairsStayTogether(target)
    #expect(!second.hasEnded)
    writer.cancel()
    _ = try? await writer.value
    #expect(try await second.wait(seconds: 30) == 0, "\(second.output)\(second.errors)")
    #expect(second.output.contains("equal: all keys"), "\(second.output)")

    let (expected, got) = (try await Self.content(source), try await Self.content(target))
    #expect(got == expected)
    #expect(got.count > 1_000)
    let time: Etcdserverpb_LeaseTimeToLiveResponse = try await there.call(
      "Lease/LeaseTimeToLive", Etcdserverpb_LeaseTimeToLiveRequest.with { $0.id = lease })
    #expect(time.grantedTtl == 5_000)
    let ann: Etcdserverpb_AuthUserGetResponse = try await there.call(
      "Auth/UserGet", Etcdserverpb_AuthUserGetRequest.with { $0.name = "ann" })
    #expect(ann.roles == ["reader"])
    let role: Etcdserverpb_AuthRoleGetResponse = try await there.call(
      "Auth/RoleGet", Etcdserverpb_AuthRoleGetRequest.with { $0.role = "reader" })
    #expect(role.perm.map(\.rangeEnd) == [Data("key0".utf8)])

    // A client that was only idle writes to the old store after the cut-over. The final output explains how to detect
    // and fix that.
    let revision = try await store.range(.with { $0.key = Data("left".utf8) }).header.revision
    #expect(second.output.contains("revision is higher than \(revision) "), "\(second.output)")
    try await store.put("late", "write")
    #expect(!second.errors.contains("only the destination has"), "\(second.errors)")
    let _: Etcdserverpb_AuthUserRevokeRoleResponse = try await store.call(
      "Auth/UserRevokeRole",
      Etcdserverpb_AuthUserRevokeRoleRequest.with {
        $0.name = "ann"
        $0.role = "reader"
      })
    let _: Etcdserverpb_AuthRoleAddResponse = try await there.call(
      "Auth/RoleAdd", Etcdserverpb_AuthRoleAddRequest.with { $0.name = "own" })
    let third = try Self.migrate(source, target, ["--overwrite", "--cut-over", "--quiet", "1s"])
    #expect(try await third.wait(seconds: 30) == 0, "\(third.output)\(third.errors)")
    #expect(third.errors.contains(#"only the destination has the role "own","#), "\(third.errors)")
    #expect(third.errors.contains(#"has the role "reader" of the user "ann""#), "\(third.errors)")
    #expect(third.output.contains("revision is higher than \(revision + 1) "), "\(third.output)")
    #expect(try await Self.content(target)[Data("late".utf8)]?.first == Data("write".utf8))
  }

  @Test("a cut-over waits for a kube-apiserver that is registered, but idle")
  func idleAPIServer() async throws {
    let (source, target) = (try ServerProcess(.etcd), try ServerProcess(.keelson))
    defer {
      source.kill()
      target.kill()
    }
    try await source.start()
    try await target.start()
    let store = try await WireClient(port: source.clientPort)
    let lease: Etcdserverpb_LeaseGrantResponse = try await store.call(
      "Lease/LeaseGrant", Etcdserverpb_LeaseGrantRequest.with { $0.ttl = 5_000 })
    let _: Etcdserverpb_PutResponse = try await store.call(
      "KV/Put",
      Etcdserverpb_PutRequest.with {
        $0.key = Data("/registry/masterleases/192.0.2.1".utf8)
        $0.lease = lease.id
      })
    // A copy without a lease would never expire.
    try await store.put("/registry/masterleases/192.0.2.2", "copy")

    let migration = try Self.migrate(source, target, ["--cut-over", "--quiet", "100ms"])
    try await waitUntil("the notice") {
      migration.errors.contains("waiting until kube-apiserver stops at \"192.0.2.1\"\n")
    }
    try await store.put("late", "write")
    let _: Etcdserverpb_LeaseRevokeResponse = try await store.call(
      "Lease/LeaseRevoke", Etcdserverpb_LeaseRevokeRequest.with { $0.id = lease.id })

    #expect(try await migration.wait(seconds: 30) == 0, "\(migration.errors)")
    #expect(try await Self.content(target) == Self.content(source))
  }

  @Test("a cut-over copies a lease that is in its last second")
  func expiringLease() async throws {
    let source = try ServerProcess(.etcd)
    let target = try ServerProcess(.keelson)
    defer {
      source.kill()
      target.kill()
    }
    try await source.start()
    try await target.start()
    let store = try await WireClient(port: source.clientPort)
    // With staggered TTLs, one lease is in its last second whenever the stores are compared.
    for seconds in Int64(2)..<12 {
      let _: Etcdserverpb_LeaseGrantResponse = try await store.call(
        "Lease/LeaseGrant", Etcdserverpb_LeaseGrantRequest.with { $0.ttl = seconds })
    }

    let migration = try Self.migrate(source, target, ["--cut-over", "--quiet", "1s"])
    #expect(try await migration.wait(seconds: 30) == 0, "\(migration.errors)")
  }

  @Test("a repeated cut-over takes a key off a lease that the source no longer has")
  func staleLease() async throws {
    let source = try ServerProcess(.etcd)
    let target = try ServerProcess(.keelson)
    defer {
      source.kill()
      target.kill()
    }
    try await source.start()
    try await target.start()
    try await WireClient(port: source.clientPort).put("key", "value")
    let copy = try await WireClient(port: target.clientPort)
    let lease: Etcdserverpb_LeaseGrantResponse = try await copy.call(
      "Lease/LeaseGrant", Etcdserverpb_LeaseGrantRequest.with { $0.ttl = 5_000 })
    let put = try await target.control(
      ["put", "key", "value", "--lease", String(lease.id, radix: 16)])
    try #require(put.code == 0, "\(put.errors)")

    let migration = try Self.migrate(
      source, target, ["--overwrite", "--cut-over", "--quiet", "0s"])
    #expect(try await migration.wait(seconds: 30) == 0, "\(migration.errors)")
    #expect(try await Self.content(target) == Self.content(source))
  }

  @Test(
    "a cut-over that times out reports that the source's writers must be stopped"
  )
  func notQuiet() async throws {
    let (source, target) = (try ServerProcess(.etcd), try ServerProcess(.keelson))
    defer {
      source.kill()
      target.kill()
    }
    try await source.start()
    try await target.start()
    let store = try await WireClient(port: source.clientPort)
    let writer = Task {
      while !Task.isCancelled { try await store.put("always", "new") }
    }
    defer { writer.cancel() }
    let migration = try Self.migrate(
      source, target, ["--cut-over", "--quiet", "30s", "--cut-over-timeout", "1s"])
    #expect(try await migration.wait(seconds: 30) == 1)
    #expect(migration.errors.contains("still written to after 1s"), "\(migration.errors)")
  }
}
