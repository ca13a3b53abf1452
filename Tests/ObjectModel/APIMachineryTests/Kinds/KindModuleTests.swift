import KeelsonPrimitives
import Testing

@testable import KeelsonKinds

@Suite("The modules of kinds")
struct KindModuleTests {
  private static func module(ofGroup group: ByteString) -> String {
    if ["", "storage.k8s.io", "node.k8s.io"].contains(group) { return "CoreKinds" }
    return group.contains(".") ? "ClusterKinds" : "WorkloadKinds"
  }

  @Test("follow from their API groups")
  func rule() {
    for strategy in Strategies.all {
      let module = String(String(reflecting: type(of: strategy)).prefix { $0 != "." })
      // The strategy of Events serves two groups, and follows the first.
      guard let kind = type(of: strategy).kinds.first else { continue }
      let group = ByteString(kind.prefix { $0 != "/" })
      #expect("Keelson" + Self.module(ofGroup: group) == module, "\(kind)")
    }
  }
}
