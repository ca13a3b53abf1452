# Three members begin from a snapshot in the claim that also receives their backups.
replicaCount: 3
restore:
  existingClaim: snapshots
  file: keelson-0/snapshot.db
backup:
  target: file:///backups
  allowUnencrypted: true
  existingClaim: snapshots
