import ArgumentParser
import KeelsonRecovery
import KeelsonStoredObjects

/// The flags with which `recover` and `undo` allow harms.
struct RecoveryAllowances: ParsableArguments {
  @Flag(help: "Allow deletions and replacements that erase the data of volumes, or unbind them.")
  var deleteVolumes = false

  @Flag(help: "Allow a CRD to drop fields that its stored objects have.")
  var dropFields = false

  @Flag(help: "Allow ServiceAccounts and tokens to return that may have been revoked.")
  var restoreCredentials = false

  @Flag(help: "Allow objects to return into another namespace of the same name.")
  var intoNewNamespace = false

  @Flag(help: "Write even if controllers may then delete objects, or a finalizer does not finish.")
  var force = false

  func add(to request: inout RecoveryRequest) {
    request.isForced = force
    request.allowed = Set([
      .erasedVolume: deleteVolumes, .droppedFields: dropFields,
      .revivedCredential: restoreCredentials, .otherNamespace: intoNewNamespace,
    ])
  }
}
