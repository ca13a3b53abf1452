internal import ArgumentParser

struct BackupCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "backup",
    abstract: "Lists, verifies and restores the backups in a directory or an S3 bucket.",
    discussion: """
      To turn backups on, start the members with --backup-target. They then write full backups \
      there, and every change between them. \
      All commands but 'create' need only the target and the key file, and no running store. \
      KEELSON_BACKUP_TARGET and KEELSON_BACKUP_KEY_FILE stand in for the two flags. S3 \
      credentials are found as in the AWS CLI.
      """,
    examples: [
      "keelson --data-dir data --backup-target s3://backups/prod",
      "keelsonctl backup list --backup-target s3://backups/prod",
    ],
    subcommands: [
      BackupList.self, BackupRestore.self, BackupVerify.self, BackupCreate.self, BackupExport.self,
      BackupPrune.self,
    ])
}
