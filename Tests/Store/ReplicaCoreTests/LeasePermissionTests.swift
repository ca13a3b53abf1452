import KeelsonAccess
import KeelsonEngine
import KeelsonMVCC
import KeelsonPrimitives
import Testing

@testable import KeelsonReplicaCore

@Suite("Permissions for a lease")
struct LeasePermissionTests {
  /// Lets a caller delete ranges of `k...`, but no single key.
  private struct RangesOnly: KeyAuthorizer {
    let keys = KeyRange.prefix(Bytes("k".utf8))

    func allows(_ use: KeyUse, of keys: KeyRange) -> Bool? { !keys.isSingleKey }
  }

  private static let lease = LeaseID(7)

  /// A lease of `owner` with the keys `k0`, `k1` and `k2`.
  private static func store() throws -> Store {
    let store = try Store(engine: MemoryEngine())
    _ = store.apply(
      .grantLease(lease, seconds: 60), at: LogIndex(1), for: Bytes("owner".utf8))
    for number in 0..<3 {
      var put = PutOperation(key: Bytes("k\(number)".utf8), value: [1])
      put.lease = lease
      _ = store.apply(.put(put), at: LogIndex(UInt64(number) + 2))
    }
    return store
  }

  private static func access() throws -> AccessStore {
    var changes: [AccessChange] = [
      .addUser(.root, passwordHash: nil), .grantRole(.root, to: .root),
      .addUser("owner", passwordHash: nil),
    ]
    for (user, key, end) in [("all", "\0", "\0"), ("some", "k", "l"), ("one", "k0", "")] {
      let name = AccessName(user)
      let keys = KeyRange(Bytes(key.utf8), end: Bytes(end.utf8))
      changes += [
        .addRole(name), .grantPermission(KeyPermission(.readWrite, keys), to: name),
        .addUser(name, passwordHash: nil), .grantRole(name, to: name),
      ]
    }
    let access = AccessStore(AccessState())
    for change in changes + [.enable] { _ = try access.apply(change).get() }
    return access
  }

  /// Returns whether a renewal is decided by inspecting at most this many keys; nil if it is denied.
  private static func decides(
    _ subject: Subject, _ store: Store, atMost most: Int
  ) -> Bool? {
    do throws(AccessError) {
      return try subject.checkWrites(of: lease, in: store, atMost: most)
    } catch { return nil }
  }

  @Test(
    "are decided without inspecting its keys for its owner, root, and users who may write all keys")
  func withoutKeys() throws {
    let store = try Self.store()
    let access = try Self.access()
    for user in ["owner", "root", "all"] {
      #expect(Self.decides(access.subject(user: AccessName(user)), store, atMost: 0) == true)
    }
  }

  @Test("are decided key by key for other users, with a limit on the keys inspected at once")
  func withKeys() throws {
    let store = try Self.store()
    let access = try Self.access()
    let some = access.subject(user: "some")
    #expect(Self.decides(some, store, atMost: 2) == false)
    #expect(Self.decides(some, store, atMost: 3) == true)
    #expect(Self.decides(access.subject(user: "one"), store, atMost: 3) == nil)
    // Permission to delete a whole range does not imply permission to delete a single key.
    for subject in [access.subject(user: "all"), AccessStore(AccessState()).subject(user: "all")] {
      #expect(Self.decides(subject.held(to: RangesOnly()), store, atMost: 3) == nil)
    }
  }
}
