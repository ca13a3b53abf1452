internal import ArgumentParser

struct BackupCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "backup",
    abstract: "Lists, verifies and restores the backups in a directory or an S3 bucket.",
    discussion: """
      A member with --backup-target writes full backups there, and every change between them. \
      All commands but 'create' need only the target and the key file, and no running store. \
      KEELSON_BACKUP_TARGET and KEELSON_BACKUP_KEY_FILE stand in for the two flags. S3 \
      credentials are found as in the AWS CLI.
      """,
    examples: ["keelsonctl backup list --target s3://backups/prod"],
    subcommands: [
      BackupCreate.self, BackupList.self, BackupVerify.self, BackupRestore.self, BackupExport.self,
      BackupPrune.self,
    ])
}
