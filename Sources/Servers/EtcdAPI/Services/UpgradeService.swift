internal import KeelsonHTTPServer
internal import KeelsonMember
internal import KeelsonPrimitives
internal import SwiftProtobuf

/// `keelson.v1.Upgrade`: reports the feature level, and finalizes an upgrade.
struct UpgradeService: Sendable {
  static let levelPath = "/keelson.v1.Upgrade/Level"
  static let statusPath = "/keelson.v1.Upgrade/Status"
  static let finalizePath = "/keelson.v1.Upgrade/Finalize"

  let context: APIContext

  func register(in router: inout CallRouter) {
    router.unary(Self.levelPath, level)
    router.unary(Self.statusPath, status)
    router.unary(Self.finalizePath, finalize)
  }

  private func level(_: Google_Protobuf_Empty, _ call: ServerCall) {
    call.respond(Google_Protobuf_UInt64Value(context.member.level.rawValue))
  }

  private func status(_: Google_Protobuf_Empty, _ call: ServerCall) {
    survey(finalizes: false, call)
  }

  private func finalize(_: Google_Protobuf_Empty, _ call: ServerCall) {
    survey(finalizes: true, call)
  }

  private func survey(finalizes: Bool, _ call: ServerCall) {
    // A stale level would promise a way back that is gone.
    context.afterReadBarrier(for: call) {
      context.member.upgrades.survey(finalizes: finalizes) { status in
        let json = status.json(withBackup: finalizes)
        call.execute { call.respond(Google_Protobuf_StringValue(json)) }
      }
    }
  }
}
