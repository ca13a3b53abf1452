import Foundation
import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

/// Runs the commands of the manual on the installation that it recommends: three members from
/// `cluster bootstrap`, with TLS, encryption at rest and an S3 target.
///
/// Each machine is a folder below which its paths lie, and a script stands in for systemctl.
@Suite("The runbooks", .enabled(if: ObjectStorage.isInstalled, ObjectStorage.reason))
struct RunbookTests {
  /// Defines a shell function for each block of commands under a heading: `NAME1`, `NAME2` and so on.
  private func recipes(_ name: String, _ page: String, _ heading: String) throws -> String {
    let path = Programs.packageRoot + "/docs/operate/" + page
    let text = try String(contentsOfFile: path, encoding: .utf8)
    let rest = text[try #require(text.range(of: "\n## \(heading)\n")).upperBound...]
    let section = rest[..<(rest.range(of: "\n## ")?.lowerBound ?? rest.endIndex)]
    return section.matches(of: /(?s)```(sh|console)\n(.*?)```/).enumerated().map { number, block in
      let lines = block.2.split(separator: "\n")
      let typed = block.1 == "sh" ? lines : lines.compactMap { $0.wholeMatch(of: /\w*\$ (.*)/)?.1 }
      let commands = typed.joined(separator: "\n").replacing("sudo ", with: "")
        .replacing(/([ "])(\/etc\/|\/var\/)/) { "\($0.1)$ROOT\($0.2)" }
        .replacing("https://10.0.0.2:2380", with: "$PEER_URL").replacing(" m2 ", with: " $NAME ")
        .replacing("m3=10.0.0.5", with: "$MOVED").replacing(/\b[0-9a-f]{16}\b/, with: "$ID")
        .replacing("https://10.0.0.5:2380", with: "$PEER_URL")
      return "\(name)\(number + 1)() {\n\(commands)\n}\n"
    }.joined()
  }

  /// Runs a script after the cluster has started and archived the namespace `shop`.
  /// - Parameter setup: runs before the members start.
  private func run(_ script: String, setup: String = "", wrapper: [String] = []) async throws {
    let (folder, storage) = (try TemporaryDirectory(), try await ObjectStorage())
    let members = (1...4).map { number in
      "m\(number)=127.0.0.1,"
        + (0..<3).map { _ in "\(LoopbackPorts.next())" }.joined(separator: ",")
    }
    let prelude = """
      trap 'status=$?; kill -9 $(cat */pid) || true; [ $status = 0 ] || tail -n 15 */log' EXIT
      chown() { :; }
      on() (
        export ROOT=$PWD/$1
        export KEELSONCTL_MEMBER_SETTINGS=$ROOT/etc/keelson/keelson.env:$ROOT/etc/default/keelson
        "${@:2}"
      )
      each() { for machine in m1 m2 m3; do on $machine "$@"; done; }
      await() { for _ in $(seq 1200); do if grep -qs "$@"; then return; fi; sleep 0.1; done; false; }
      ready() { await 'ready to serve client requests' "$ROOT/log"; }
      kube() { kubectl --kubeconfig "$ROOT/var/lib/keelson/kube/admin.kubeconfig" "$@"; }
      has_shop() { ready; [ "$(kube get secret prices -n shop -o jsonpath='{.data.tea}')" = Mw== ]; }
      install() {
        mkdir -p "$ROOT/etc/default" "$ROOT/var/lib/keelson"
        touch "$ROOT/etc/default/keelson"
        cp -r "new/${ROOT##*/}" "$ROOT/etc/keelson"
        sed -i "s|=\\"/|=\\"$ROOT/|" "$ROOT/etc/keelson/keelson.env"
        printf 'KEELSON_BACKUP_%s\\n' 'TARGET="\(storage.target())"' KEY_FILE=\(storage.keyFile) \\
          UPLOAD_INTERVAL=100ms >> "$ROOT/etc/keelson/keelson.env"
      }
      ADDED=\(members[3])
      MOVED=\(members[3].replacing("m4=", with: "m3="))
      keelsonctl cluster bootstrap \(members.prefix(3).joined(separator: " ")) --dir new --install /etc/keelson --encrypt
      each install
      \(setup)
      each systemctl enable --now --no-block keelson
      each ready
      on m1 kube create namespace shop
      on m1 kube create secret generic prices -n shop --from-literal=tea=3
      await 'a restore drill passed' m1/log m2/log m3/log

      """
    let functions =
      try recipes("lost", "restore-a-backup.md", "Restore the store")
      + recipes("disk", "recover-a-cluster.md", "Replace a lost disk")
      + recipes("quorum", "recover-a-cluster.md", "Continue after the loss of the quorum")
      + recipes("full", "manage-history-and-space.md", "When the disk is full")
      + recipes("move", "run-a-cluster.md", "Move a member")

    let folders = try [Programs.ours("keelson"), Programs.peer("bin/kubectl")].map {
      URL(filePath: $0).deletingLastPathComponent().path
    }
    let path =
      [Programs.packageRoot + "/Tests/System/Python/mocks"] + folders + ["/usr/bin", "/bin"]
    let variables = ["HOME": folder.path, "PATH": path.joined(separator: ":")]
    let command = wrapper + ["/bin/bash", "-euc", "cd \"$HOME\"\n" + functions + prelude + script]
    let result = try await KeelsonProcessHarness.run(
      command[0], Array(command.dropFirst()),
      environment: ObjectStorage.environment.merging(variables) { $1 }, seconds: 840)
    #expect(result.code == 0, "\(result.errors)\(result.output)")
    withExtendedLifetime((folder, storage)) {}
  }

  @Test("bring a deleted namespace back, restore a lost cluster, and add a member to it")
  func cluster() async throws {
    try await run(
      """
      on m1 kube delete namespace shop
      on m2 keelsonctl kube recover namespace/shop --yes
      each has_shop

      revision=$(on m2 keelsonctl endpoint status -w fields | sed -n 's/^"Revision" : //p')
      is_archived() { on m2 keelsonctl backup export --revision $revision state.db 2> /dev/null; }
      for _ in $(seq 600); do if is_archived; then break; fi; sleep 0.1; done
      each lost1
      rm -r m1/etc m1/var m2/var/lib/keelson/*
      on m1 install
      mkdir m3/old-log
      find m3/wal/ -mindepth 1 -maxdepth 1 ! -name lost+found -exec mv -t m3/old-log {} +
      on m3 lost2
      each lost3
      each lost4
      each has_shop
      on m3 keelsonctl cluster check --voters 3

      keelsonctl cluster add $ADDED --dir new > instructions
      on m4 install
      eval "$(grep ' member add ' instructions)" > added
      if grep localhost added; then exit 1; fi
      on m4 systemctl enable --now --no-block keelson
      on m4 has_shop
      [ -d m3/wal/lost+found ]
      """,
      setup: """
        mkdir -p m3/wal/lost+found
        echo KEELSON_WAL_DIR=$PWD/m3/wal >> m3/etc/keelson/keelson.env
        """)
  }

  @Test("continue with one member of three, and add the others again")
  func quorum() async throws {
    try await run(
      """
      on m2 systemctl stop keelson
      on m3 systemctl stop keelson
      rm -r m3/var/lib/keelson/*
      # A drill follows only a full backup, so the new timeline's must end before the second restart.
      (sed() { await 'a restore drill passed' m1/log; command sed "$@"; }; on m1 quorum1)
      on m1 has_shop
      for NAME in m2 m3; do
        PEER_URL=$(. $NAME/etc/keelson/keelson.env; echo $KEELSON_INITIAL_ADVERTISE_PEER_URLS)
        on m1 quorum2
        if [ $NAME = m2 ]; then on m2 quorum3; fi
        on $NAME quorum4
        on $NAME has_shop
      done
      on m2 quorum5
      [ "$(on m1 keelsonctl backup list | grep -c '^Timeline')" -ge 2 ]
      """)
  }

  @Test("replace a disk, move a member, end a second history, and remove a member", .release)
  func maintenance() async throws {
    try await run(
      """
      healthy() {
        for _ in $(seq 300); do if on m2 keelsonctl endpoint health --cluster; then return; fi; sleep 0.2; done
        false
      }
      has_votes() {
        for _ in $(seq 600); do if ! on m2 keelsonctl member list | grep 'true$'; then return; fi; sleep 0.1; done
        false
      }
      ID=$(on m1 keelsonctl member list | grep ', m3, ' | cut -d, -f1)

      on m1 systemctl stop keelson
      rm -r m1/var/lib/keelson/*
      on m1 disk1
      on m1 has_shop
      has_votes

      PEER_URL=https://127.0.0.1:$(echo $MOVED | cut -d, -f3)
      on m1 move1
      on m3 systemctl stop keelson
      rm -r m3/etc
      on m3 install
      on m3 systemctl start keelson
      on m3 has_shop
      healthy

      each systemctl stop keelson
      on m1 quorum1
      on m2 systemctl start --no-block keelson
      on m3 systemctl start --no-block keelson
      await 'two members have different histories' m2/log
      on m2 ready
      on m1 systemctl stop keelson
      mv m1/var/lib/keelson m1/aside
      on m1 systemctl start keelson
      on m1 has_shop
      has_votes
      healthy

      on m1 keelsonctl member remove $ID
      await 'permanently removed' m3/log
      healthy
      """)
  }

  @Test(
    "start again after the disk was full", .release,
    .enabled(if: getuid() == 0, "needs the right to mount"))
  func disk() async throws {
    try await run(
      """
      cat /dev/zero > m3/var/lib/keelson/other || true
      for _ in $(seq 400); do
        if grep -q '"level":"\\(fatal\\|critical\\)"' m3/log; then break; fi
        head -c 1000000 /dev/urandom | on m3 keelsonctl put large || break
      done
      await '"level":"\\(fatal\\|critical\\)"' m3/log
      mount -o remount,size=900m m3/var/lib/keelson
      on m3 full1
      on m3 keelsonctl cluster check --voters 3
      on m3 has_shop
      """,
      setup: "mount -t tmpfs -o size=400m tmpfs m3/var/lib/keelson",
      wrapper: ["/usr/bin/unshare", "--mount", "--propagation", "private"])
  }
}
