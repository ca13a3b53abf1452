import KeelsonAPIMachinery
import KeelsonDocuments
import KeelsonFieldManager
import KeelsonPrimitives
import KeelsonStoredObjects
import Synchronization
import Testing

@testable import KeelsonManifests

private let set = "applySet=shop&prune=true"
private let base = manifest("ConfigMap", "base")

@Suite("The members of a set")
struct MembershipTests {
  private let target = Target()
  private let item = manifest("Secret", "item")
  private let other = "applySet=other&prune=true"

  @Test(
    "are those of its last version, whatever has become of their label", arguments: [false, true])
  func droppedLabel(isRepaired: Bool) async throws {
    try await target.apply(base + item, set)
    try await target.edit("secrets/item", "{metadata: {labels: null, annotations: null}}")
    if isRepaired {
      #expect(try await target.apply(base + item, set).version == 1)
    }
    #expect(
      try await target.lines(base, set) == ["configmap/base unchanged", "secret/item pruned"])
  }

  @Test("move only on request, and then belong to the new set alone")
  func move() async throws {
    try await target.apply(base + item, set)
    let refusal = try await target.apply(item, other)
    #expect(refusal.failure?.code == 409)
    #expect(refusal.messages.contains("part of the apply set shop in default; --take-ownership"))

    let second = manifest("ConfigMap", "second")
    #expect(try await target.apply(second + item, other + "&takeOwnership=true").errors == [])
    #expect(try await target.versions() == [1, 2])
    let rollback = try await target.apply("", "applySet=shop&rollbackTo=1")
    #expect(rollback.objects.map(\.title) == ["configmap/base"])
    #expect(rollback.messages.contains("it has moved to another apply set"))

    // Without its label, only the versions tell whose it is.
    try await target.edit("secrets/item", "{metadata: {labels: null}}")
    #expect(try await target.apply(base, set).summary.pruned == 0)
  }

  @Test("stay in their new set when it rolls back across their move")
  func undoneMove() async throws {
    try await target.apply(item, set)
    try await target.apply(base, other)
    try await target.apply(base + item, other + "&takeOwnership=true")
    #expect(try await target.apply("", "applySet=other&rollbackTo=1").summary.pruned == 0)
    #expect(try await target.apply(item, set).failure?.code == 409)
    #expect(try await target.apply(base, other).summary.pruned == 1)
  }

  @Test("keep their origin through two moves", arguments: [false, true])
  func origin(existedBefore: Bool) async throws {
    if existedBefore {
      try await target.apply(item)
    }
    let second = manifest("ConfigMap", "second")
    try await target.apply(base + item, set)
    try await target.apply(second + item, other + "&takeOwnership=true")
    try await target.apply(base + item, set + "&takeOwnership=true")

    try await target.apply(base, set)
    #expect((try target.get("secrets/item") != nil) == existedBefore)
  }

  @Test(
    "are pruned if a Helm release has created them, and their new user may delete them",
    arguments: [false, true])
  func fromHelm(mayDelete: Bool) async throws {
    try target.add("secrets/item", "metadata: {annotations: {meta.helm.sh/release-name: shop}}")
    let user = TestUser(denied: mayDelete ? [] : ["delete secrets"])
    #expect(try await target.apply(base + item, set, as: user).errors == [])

    try await target.apply(base, set)
    #expect((try target.get("secrets/item") == nil) == mayDelete)
  }

  @Test("do not include another client's object that has only a member's name")
  func namesake() async throws {
    try await target.apply(base + item, set)
    try target.add("secrets/item", "metadata: {creationTimestamp: '2023-11-14T22:20:00Z'}")
    let result = try await target.apply(base, set)
    #expect(result.summary.pruned == 0)
    #expect(result.messages.contains("another client has created it"))
  }

  @Test("are not pruned once another set has adopted them")
  func releasedByHand() async throws {
    try await target.apply(base + item, set)
    try await target.edit("secrets/item", "{metadata: {labels: null}}")
    try await target.apply(item, other)
    let labels = try target.get("secrets/item")?[path: "metadata", "labels"]

    #expect(try await target.apply(base, set).messages.hasSuffix("another apply set has taken it"))
    #expect(try target.get("secrets/item")?[path: "metadata", "labels"] == labels)
    #expect(try await target.lines(base, set) == ["configmap/base unchanged"])
  }
}
