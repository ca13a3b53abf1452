internal import APIMachinery
internal import Primitives
internal import Serialization

/// Something that happens to objects after the answer.
///
/// What a controller remembers saves time and nothing else: it decides from what is in the store now. So the next leader
/// goes on wherever this one stopped, and whatever was decided may fail: the object is looked at again.
protocol ObjectController: Sendable {
  /// What it is called, in kube-controller-manager's words where that has it. The first name is the one in messages.
  static var names: [String] { get }

  /// Whether it belongs to an API server itself, and cannot be switched off.
  static var isPartOfAPIServer: Bool { get }

  /// Whether it hears of the objects of a type.
  func watches(_ type: ResourceType) -> Bool

  /// Says which objects it looks at before it has heard of any.
  func begin(_ queue: inout WorkQueue)

  /// Whether a change of an object that it follows may make a difference, as far as that is seen at a glance: every change is
  /// asked for. Where the answer is no, `observe` would do nothing.
  func isAffected(by object: ObservedObject) -> Bool

  /// Hears of an object that was found, has changed or is gone, and says which objects are to be looked at for that.
  mutating func observe(_ object: ObservedObject, _ queue: inout WorkQueue)

  /// Looks at one of them, and decides what is to be written so that all is as it should be.
  mutating func reconcile(
    _ key: Bytes, in view: some StoreView, _ pass: inout ControllerPass
  ) throws(StoreFailure)
}

extension ObjectController {
  static var isPartOfAPIServer: Bool { false }

  func begin(_ queue: inout WorkQueue) {}

  func isAffected(by object: ObservedObject) -> Bool { true }
}

/// An object that a controller hears of.
struct ObservedObject {
  /// Its kind.
  let type: ResourceType
  /// Where it lies.
  let key: Bytes
  /// What lies there; nil if the object is gone.
  let record: StoredRecord?
  /// The kinds that are known.
  let kinds: ResourceTable
  /// When it changed, in seconds since 1970; nil if it was there before anybody listened.
  var changeSeconds: Int64?

  /// Its namespace; nil for objects of the cluster.
  var namespace: String? { type.identity(ofKey: key)?.namespace }
}
