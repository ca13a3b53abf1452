import KeelsonAccess
import KeelsonPrimitives
import Testing

@Suite("Keys under a separate authorizer")
struct KeyAuthorizerTests {
  /// Authorizes the keys `k...`, and lets a caller read them.
  private struct Readers: KeyAuthorizer {
    let keys = KeyRange.prefix(Bytes("k".utf8))

    func allows(_ use: KeyUse, of keys: KeyRange) -> Bool? {
      // It must only be consulted about its own keys.
      if keys.isOpen || !self.keys.contains(keys.key) { return false }
      return use == .read
    }
  }

  private static func subject(_ user: AccessName, _ permissions: String...) throws -> Subject {
    var changes: [AccessChange] = [.addRole("r"), .addUser("ann", passwordHash: nil)]
    changes.append(.grantRole("r", to: "ann"))
    for text in permissions {
      changes.append(
        .grantPermission(KeyPermission(.readWrite, DecisionTests.range(text[...])), to: "r"))
    }
    let state = try AccessStateTests.enabled(changes)
    return state.subject(Caller(user: user, revision: state.revision)).held(to: Readers())
  }

  private static func isAllowed(_ subject: Subject, _ demand: String) -> Bool {
    do throws(AccessError) {
      try subject.check(DecisionTests.demand(demand))
      return true
    } catch { return false }
  }

  @Test("permissions apply to the rest of a range, and to none of those keys")
  func ranges() throws {
    let ann = try Self.subject("ann", "a-k", "l-z")
    for (demand, isAllowed) in [
      ("r k", true), ("w k", false), ("r a-z", true), ("r a-zz", false), ("r a-", false),
      ("w a-z", false), ("w a-k", true), ("w l-z", true), ("r kk-l", true), ("r z-a", false),
      ("r b", true), ("login", true), ("root", false),
    ] { #expect(Self.isAllowed(ann, demand) == isAllowed, "\(demand)") }
    // Permissions on those keys have no effect.
    #expect(!Self.isAllowed(try Self.subject("ann", "a-z"), "w k"))
  }

  @Test("a caller that is not a user has what the authorizer grants, and root has everything")
  func strangers() throws {
    let stranger = try Self.subject("eve", "a-z")
    #expect(Self.isAllowed(stranger, "r k") && Self.isAllowed(stranger, "login"))
    #expect(!Self.isAllowed(stranger, "r a") && !Self.isAllowed(stranger, "w k"))
    #expect(Self.isAllowed(try Self.subject(.root), "w a-"))
  }

  @Test("keys that were authorized before a request was logged are not checked again")
  func decided() throws {
    let state = try AccessStateTests.enabled([])
    let caller = Caller(
      user: "eve", revision: state.revision, preauthorizedKeys: KeyRange.prefix(Bytes("k".utf8)))
    let eve = state.subject(caller)
    #expect(Self.isAllowed(eve, "w k") && Self.isAllowed(eve, "login"))
    #expect(!Self.isAllowed(eve, "w a") && !Self.isAllowed(eve, "w j-l"))
  }
}
