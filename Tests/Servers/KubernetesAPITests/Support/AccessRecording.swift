import Foundation
import KeelsonPrimitives
import KeelsonTestSupport

@testable import KeelsonDocuments

/// Recorded authorization decisions of a kube-apiserver, in a folder that the environment names.
enum AccessRecording {
  /// Nil if there is no recording.
  static let folder = TestSettings.dataFolder("apiserver")

  static func lines() throws -> [Value] {
    let text = try String(contentsOfFile: (folder ?? "") + "/access.jsonl", encoding: .utf8)
    return try text.split(separator: "\n").map { try Value(json: Bytes($0.utf8)) }
  }
}
