import KeelsonEncryption
import KeelsonKMSPluginMock
import KeelsonPrimitives

let secretKey = Bytes("/registry/secrets/shop/db".utf8)
let object = Bytes("k8s\0swordfish".utf8)

extension EncryptionKeys {
  static func of(_ rules: KeyValuePairs<String, [String]>) throws(EncryptionError) -> EncryptionKeys
  {
    try EncryptionKeys(Bytes(EncryptionFile.text(rules).utf8), path: "file")
  }
}

/// Returns the error of `body`, or nil if it succeeds.
func failure(_ body: () throws -> Any) -> EncryptionError? {
  do { _ = try body() } catch { return error as? EncryptionError }
  return nil
}
