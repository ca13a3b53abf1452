import Foundation
import KeelsonKMSPluginMock
import KeelsonProcessHarness
import Testing

/// An EncryptionConfiguration file that a test replaces while members run.
final class KeyFile: Sendable {
  let folder: TemporaryDirectory
  var path: String { folder.path + "/encryption.yaml" }
  var flags: [String] { ["--encryption-provider-config", path] }

  init(_ rules: KeyValuePairs<String, [String]>) throws {
    folder = try TemporaryDirectory()
    try write(rules)
  }

  func write(_ rules: KeyValuePairs<String, [String]>) throws {
    try EncryptionFile.text(rules).write(toFile: path, atomically: true, encoding: .utf8)
  }
}

extension Finished {
  /// Returns the output, and fails the test if the program has failed.
  @discardableResult
  func succeeded(sourceLocation: SourceLocation = #_sourceLocation) throws -> String {
    try #require(code == 0, "\(self)", sourceLocation: sourceLocation)
    return output
  }

  func failed(with message: String) -> Bool { code != 0 && (output + errors).contains(message) }
}

extension String {
  var words: [String] { split(separator: " ").map(String.init) }
}

extension KubernetesCluster {
  func kubectl(_ line: String, member: Int = 0) async throws -> Finished {
    try await kubectl(line.words, member: member)
  }

  func keelsonctl(_ line: String, _ keys: KeyFile? = nil, input: String = "") async throws
    -> Finished
  {
    try await control("keelsonctl", line.words + (keys?.flags ?? []), input: input)
  }

  /// Returns the value of a key as it is stored.
  func stored(_ key: String) async throws -> [UInt8] {
    let json = try await keelsonctl("get -w json \(key)").succeeded()
    let value = try #require(json.firstMatch(of: /"value":"([^"]*)"/)).1
    return Array(try #require(Data(base64Encoded: String(value))))
  }

  func createSecret(_ name: String, _ word: String = "swordfish", member: Int = 0) async throws
    -> Finished
  {
    try await kubectl("create secret generic \(name) --from-literal=word=\(word)", member: member)
  }

  /// Returns the text in a Secret, or the error.
  func secret(_ name: String, member: Int = 0) async throws -> String {
    let result = try await kubectl(
      ["get", "secret", name, "-o", "go-template={{.data.word | base64decode}}"], member: member)
    return result.output + result.errors
  }

  func contents(of file: String) throws -> String {
    try String(contentsOfFile: folder.path + "/" + file, encoding: .utf8)
  }
}
