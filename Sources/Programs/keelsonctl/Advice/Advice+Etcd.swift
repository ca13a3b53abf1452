extension Advice {
  /// Returns the advice for one of the fixed strings with which etcd reports its errors.
  ///
  /// The protocol has no codes for most of them, so all clients of etcd match these words.
  static func forEtcdMessage(_ message: String) -> Advice? {
    etcdMessages.first { message.contains($0.words) }?.advice
  }

  private static let checkMembers: Advice =
    "Run 'keelsonctl status' on a member's machine, and start the members that are down."

  /// The first row whose words occur in a message applies.
  private static let etcdMessages: [(words: String, advice: Advice)] = [
    (
      "mvcc: required revision is a future revision",
      "Check the number. The store has not reached that revision yet."
    ),
    (
      "etcdserver: requested lease not found",
      """
      The lease has expired, or its ID is wrong. 'keelsonctl lease list' shows the leases, and \
      'keelsonctl lease grant SECONDS' creates one.
      """
    ),
    ("etcdserver: key is not provided", "Give a key. In a script, look for an empty variable."),
    (
      "etcdserver: key not found", "Create the key first, without --ignore-value or --ignore-lease."
    ),
    ("etcdserver: duplicate key given", "Write each key only once in a transaction."),
    (
      "etcdserver: too many operations",
      "Split the transaction, or raise --max-txn-ops on all members."
    ),

    ("etcdserver: no leader", checkMembers),
    ("etcdserver: request timed out", checkMembers),
    (
      "etcdserver: unhealthy cluster",
      """
      The change could cost the quorum, because a member is down, stopping or catching up, or its \
      disk hangs. Run 'keelsonctl status' on a member's machine to find it.
      """
    ),
    ("etcdserver: rpc not supported for learner", "Give a voting member in --endpoints."),
    (
      "unknown service etcdserverpb.",
      "That port does not serve the etcd API. Give --endpoints the client port, usually 2379."
    ),

    ("etcdserver: member not found", .memberIDs),
    (
      "etcdserver: bad leader transferee",
      "Give the ID of a voter from the first column of 'keelsonctl member list'."
    ),
    (
      "etcdserver: Peer URLs already exists",
      """
      'keelsonctl member list' shows the member with that URL. If you have added it already, \
      start it. Otherwise choose another address.
      """
    ),
    (
      "learner member which is in sync with leader",
      "Start the learner, wait until it has caught up, and try again."
    ),
    (
      "etcdserver: can only promote a learner member",
      "That member votes already. The last column of 'keelsonctl member list' marks the learners."
    ),
    (
      "etcdserver: too many learner members",
      "Promote or remove the learner that 'keelsonctl member list' shows, or raise --max-learners."
    ),
    (
      "not enough started members",
      """
      The change would leave no quorum. Start the members that are down, and add a new member \
      with --learner. The last voter cannot be removed.
      """
    ),

    (
      "etcdserver: user name already exists",
      "Choose another name, or change the password with 'keelsonctl user passwd NAME'."
    ),
    (
      "etcdserver: user name not found",
      "'keelsonctl user list' shows the etcd users, and 'keelsonctl user add NAME' adds one."
    ),
    (
      "etcdserver: role name already exists",
      "Choose another name, or extend the role with 'keelsonctl role grant-permission'."
    ),
    (
      "etcdserver: role name not found",
      "'keelsonctl role list' shows the etcd roles, and 'keelsonctl role add NAME' adds one."
    ),
    ("etcdserver: role is not granted", "'keelsonctl user get NAME' shows the user's roles."),
    (
      "etcdserver: permission is not granted",
      "Name a range as 'keelsonctl role get NAME' shows it, with --prefix if it was granted so."
    ),
    (
      "etcdserver: user name is empty",
      "The etcd API has authentication enabled: give --user or --cert."
    ),
    (
      "etcdserver: authentication failed",
      """
      Check the name and the password in --user. The user root can set a new password with \
      'keelsonctl user passwd NAME'.
      """
    ),
    (
      "etcdserver: invalid auth management",
      """
      While authentication is enabled, the user root and its role root must stay. To replace \
      its password, run 'keelsonctl user passwd root'.
      """
    ),
    (
      "etcdserver: the client certificate is revoked",
      "Ask an administrator for a new certificate, and give it in --cert and --key."
    ),

    // Go's HTTP server, in etcd and in kube-apiserver.
    ("HTTP request to an HTTPS server", "Write https:// in the server's address."),
  ]
}
