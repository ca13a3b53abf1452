internal import KeelsonClient
internal import ObjectPrinting
internal import Serialization
internal import Primitives
internal import ArgumentParser
internal import Encryption

/// The flags of the commands that read or write objects or the cluster's own keys.
struct EncryptionOptions: ParsableArguments {
  @Option(
    parsing: .unconditional,
    help: ArgumentHelp(
      "The members' EncryptionConfiguration, if objects are encrypted at rest.", valueName: "file"),
    completion: .file())
  var encryptionProviderConfig: String?

  @Option(
    parsing: .unconditional,
    help: ArgumentHelp("The key prefix of objects, as in kube-apiserver.", valueName: "prefix"))
  var etcdPrefix = "/registry"

  func store(_ client: StoreClient) throws(Failure) -> KeelsonStore {
    KeelsonStore(client, try keys())
  }

  /// Reads the configuration, and asks its KMS plugins for their keys. The server's variable stands in for a missing flag.
  func keys() throws(Failure) -> EncryptionKeys {
    let prefix = StoragePrefix(ByteString(etcdPrefix))
    // Under `/`, objects could not be told from other keys.
    guard prefix.root.count > 1 else { throw .badArguments("--etcd-prefix must not be /") }
    let variables = ["KEELSONCTL_", "KEELSON_"].compactMap {
      Session.environment[$0 + "ENCRYPTION_PROVIDER_CONFIG"]
    }
    guard let path = encryptionProviderConfig ?? variables.first(where: { !$0.isEmpty }),
      !path.isEmpty
    else { return EncryptionKeys.none.under(prefix) }
    do throws(EncryptionError) {
      let keys = try EncryptionKeys(
        EncryptionKeys.text(of: ByteString(path)), path: ByteString(path))
      keys.refresh()
      for warning in keys.outages.map(\.description) + keys.warnings {
        Output.writeError("warning: \(TerminalText.printable(warning))\n")
      }
      return keys.under(prefix)
    } catch { throw .badArguments("--encryption-provider-config \(error)") }
  }
}

extension EncryptionKeys {
  /// Returns a value in clear text. One that cannot be decrypted stays as it is, and commands show it as encrypted.
  func readable(_ value: Bytes, at key: Bytes) -> Bytes {
    Self.isEncrypted(value.span) ? (try? decrypt(value, at: key))?.value ?? value : value
  }

  /// Returns a stored record in clear text, with its key under `/registry/`.
  func readable(_ record: StoredRecord) -> StoredRecord {
    StoredRecord(
      key: prefix.canonical(record.key), value: readable(record.value, at: record.key),
      modRevision: record.modRevision)
  }
}
