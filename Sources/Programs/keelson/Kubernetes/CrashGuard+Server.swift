internal import KeelsonDescriptors
internal import KeelsonEtcdAPI
internal import KeelsonMember
internal import KeelsonPrimitives

extension CrashGuard {
  static func install(dataDirectory: String) {
    let file = dataDirectory + "/kube/crashes"
    install(file: file, contents: Descriptor.contents(of: file) ?? [])
  }

  static var problem: Problem? {
    if skipped.isEmpty { return nil }
    let keys = skipped.map { String(decoding: $0, as: UTF8.self).debugDescription }.sorted()
    let remedy =
      "Delete or repair them, remove kube/crashes from the data directory, and restart the member."
    return Problem(
      .objectsSkipped, .error, "objects that have crashed this member twice are skipped",
      advice: "The member’s log names them. " + remedy,
      details: [.init("keys", keys.joined(separator: ", ")), .init("advice", remedy)])
  }
}
