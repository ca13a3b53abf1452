import KeelsonMember
import Testing

@testable import KeelsonBackupTasks

@Suite("What a restore advises")
struct RestoreAdviceTests {
  private var advice = RestoreAdvice(
    directory: "my data", options: RestoreOptions(), saved: RestoredMembership.Saved())

  @Test("a single member gets one warning, and a command that can be pasted")
  mutating func single() {
    advice.options.logDirectory = "/log"
    let lines = advice.text.split(separator: "\n")
    #expect(lines.count == 3)
    #expect(lines.first?.contains("are valid again") == true)
    #expect(lines.last == "  keelson --data-dir 'my data' --wal-dir /log")
  }

  @Test("the member of the systemd unit is started with systemctl")
  mutating func service() {
    advice.launcher = .systemd
    #expect(advice.text.hasSuffix("\n  systemctl enable --now --no-block keelson\n"))
  }

  @Test("the backup of a cluster names its voters, and the other machines come first")
  mutating func cluster() {
    advice.saved.voters = VoterList("a=http://a:1,b=http://b:1,c=http://c:1")
    #expect(advice.text.contains("they were a=http://a:1,b=http://b:1,c=http://c:1"))
    #expect(advice.text.contains("Next, restore in the same way on the other machines."))
    #expect(!advice.text.contains("keelson --data-dir"))

    // The unit's settings name no members here.
    advice.launcher = .systemd
    #expect(advice.text.hasSuffix("Otherwise each would serve alone.\n"))
  }
}
