import Foundation
import KeelsonProcessHarness
import Testing

/// The files that `scripts/release/assemble` has written: those to be published, or a trial of them.
enum ReleaseFiles {
  static let folder = ProcessInfo.processInfo.environment["KEELSON_TEST_FILES"] ?? ""
  static let exist = !folder.isEmpty
  static let reason: Comment = "needs the files of a release: run `make test-release` as root"

  /// Returns the path of the only file whose name has this ending.
  static func file(_ ending: String) throws -> String {
    let names = try FileManager.default.contentsOfDirectory(atPath: folder)
      .filter { $0.hasSuffix(ending) }
    try #require(names.count == 1, "\(names) end with \(ending)")
    return folder + "/" + names[0]
  }

  /// Returns the path of this machine's file with this extension.
  static func native(_ suffix: String) throws -> String { try file("64." + suffix) }
}
