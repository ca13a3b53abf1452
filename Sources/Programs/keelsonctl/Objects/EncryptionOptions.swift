internal import Manifests
internal import Serialization
internal import Primitives
internal import ArgumentParser
internal import Encryption

/// The flag of the commands that read or write objects or the cluster's own keys.
struct EncryptionOptions: ParsableArguments {
  @Option(
    parsing: .unconditional,
    help: ArgumentHelp(
      "The members' EncryptionConfiguration, if objects are encrypted at rest.", valueName: "file"))
  var encryptionProviderConfig: String?

  /// Reads the configuration, and asks its KMS plugins for their keys. The server's variable stands in for a missing flag.
  func keys() throws(Failure) -> EncryptionKeys {
    let variables = ["KEELSONCTL_", "KEELSON_"].compactMap {
      Session.environment[$0 + "ENCRYPTION_PROVIDER_CONFIG"]
    }
    guard let path = encryptionProviderConfig ?? variables.first(where: { !$0.isEmpty }),
      !path.isEmpty
    else { return .none }
    do throws(EncryptionError) {
      let keys = try EncryptionKeys(EncryptionKeys.text(of: path), path: path)
      keys.refresh()
      for outage in keys.outages {
        Output.writeError("warning: \(TerminalText.printable(outage.description))\n")
      }
      return keys
    } catch { throw .badArguments("--encryption-provider-config \(error)") }
  }
}

extension EncryptionKeys {
  /// Returns a value in clear text. One that cannot be decrypted stays as it is, and commands show it as encrypted.
  func readable(_ value: Bytes, at key: Bytes) -> Bytes {
    Self.isEncrypted(value.span) ? (try? decrypt(value, at: key))?.value ?? value : value
  }

  func readable(_ record: StoredRecord) -> StoredRecord {
    StoredRecord(
      key: record.key, value: readable(record.value, at: record.key),
      modRevision: record.modRevision)
  }
}
