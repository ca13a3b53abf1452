import Foundation
import Primitives
import TestSupport

@testable import Documents

/// What a kube-apiserver allowed and refused, recorded; the folder is named by the environment.
enum AccessRecording {
  /// Nil if there is none.
  static let folder = TestSettings.dataFolder("apiserver")

  static func lines() throws -> [Value] {
    let text = try String(contentsOfFile: (folder ?? "") + "/access.jsonl", encoding: .utf8)
    return try text.split(separator: "\n").map { try Value(json: Bytes($0.utf8)) }
  }
}
