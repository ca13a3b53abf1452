internal import KeelsonArchive
internal import KeelsonDescriptors
internal import KeelsonEnvironment
internal import KeelsonLinuxEnvironment
internal import KeelsonPrimitives
internal import KeelsonStorage

/// The backup target with which a member last ran: the file `target` in the job's directory.
///
/// In format 1 it has one line: `keelson-target 1 URL`. Earlier releases have the directory, but no such file.
package struct TargetRecord {
  private static let prefix = "keelson-target 1 "

  private let directory: String

  package init(in directory: String) { self.directory = directory }

  private var url: String? {
    let line = String(decoding: Descriptor.contents(of: directory + "/target") ?? [], as: UTF8.self)
    guard line.hasPrefix(Self.prefix), line.hasSuffix("\n") else { return nil }
    return String(line.dropFirst(Self.prefix.count).dropLast())
  }

  /// Whether the member has never run with this bucket and prefix, or this directory.
  package func isNew(_ target: String) -> Bool {
    func place(_ url: String) -> [Substring] { url.prefix { $0 != "?" }.split(separator: "/") }
    guard let url else { return (try? LinuxFileSystem().exists(directory)) == false }
    return place(url) != place(target)
  }

  /// Records the target. Backups that the member has seen in another one are not missing from this one.
  package func update(to target: String) {
    let old = url
    if old == target { return }
    if old != nil { try? LinuxFileSystem().removeTree(directory + "/seen") }
    // A full disk must not prevent the start.
    try? FileTarget(path: directory, mustExist: false)
      .put("target", Bytes("\(Self.prefix)\(target)\n".utf8))
  }
}
