internal import KeelsonHTTPServer
internal import SwiftProtobuf

/// `keelson.v1.Status`: reports the health of all members, and this member's backup target.
struct StatusService: Sendable {
  static let reportPath = "/keelson.v1.Status/Report"
  static let backupTargetPath = "/keelson.v1.Status/BackupTarget"

  let context: APIContext

  func register(in router: inout CallRouter) {
    router.unary(Self.reportPath, report)
    router.unary(Self.backupTargetPath, backupTarget)
  }

  /// The report matters most when there is no leader, so it takes no read barrier.
  private func report(_: Google_Protobuf_Empty, _ call: ServerCall) {
    Task {
      let json = await context.configuration.clusterReport()
      call.execute { call.respond(Google_Protobuf_StringValue(json)) }
    }
  }

  private func backupTarget(_: Google_Protobuf_Empty, _ call: ServerCall) {
    call.respond(Google_Protobuf_StringValue(context.configuration.backupTarget()))
  }
}
