import ArgumentParser
import KeelsonClient
import KeelsonKubernetesConnection
import KeelsonPrimitives
import KeelsonProcessHarness
import Testing

@testable import keelsonctl

@Suite("arguments")
struct ArgumentTests {
  @Test(
    "flags may appear anywhere, in every spelling",
    arguments: [
      ("--endpoints h:1 put a b", "put --endpoints=h:1 a b"),
      ("put a b --endpoints=h:1", "put --endpoints=h:1 a b"),
      ("-w json get a", "get --output=json a"),
      ("get -wjson a", "get --output=json a"),
      ("get -w=json a", "get --output=json a"),
      ("get --write-out json a", "get --output=json a"),
      ("--hex get a", "get --hex a"),
      ("--hex=false get a", "get --no-hex a"),
      ("get a --prefix=true --keys-only=false", "get --prefix a"),
      ("del a --prefix --prefix=false", "del a"),
      ("get --rev -1 a", "get --rev=-1 a"),
      ("get --revision 3 a", "get --rev=3 a"),
      ("get a --password --secret --user -ann", "get --password=--secret --user=-ann a"),
      ("put -- -w json", "put -- -w json"),
      ("-w json put k -- --hex", "put --output=json k -- --hex"),
      ("watch a -- echo -w", "watch a -- echo -w"),
      ("kube get pods -w", "kube get --watch pods"),
      ("-w json kube get -Aw", "kube get --output=json --all-namespaces --watch"),
      ("kube get -lapp=web -w=false -Lx", "kube get --selector=app=web --label-columns=x"),
      ("kube get -wA -owide", "kube get --watch --all-namespaces --output=wide"),
      ("kube apply --dry-run=server -f -", "kube apply --dry-run --filename=-"),
      ("elect -l a", "elect --listen a"),
      ("put a -", "put a -"),
      ("status -w json", "kube status --output=json"),
      ("validate a.yaml", "kube validate a.yaml"),
    ])
  func normalization(given: String, expected: String) throws {
    #expect(try ArgumentList(line: given).normalized().joined(separator: " ") == expected)
  }

  @Test(
    "a value that is also the name of a command stays a value",
    arguments: [
      ("--user del get a", "get --user=del a"),
      ("--user get del a", "del --user=get a"),
      ("--user help get a", "get --user=help a"),
      ("--hex get del a", "get --hex del a"),
      ("--lease get put a b", "put --lease=get a b"),
      ("kube -n status get pods", "kube get --namespace=status pods"),
      ("kube -n delete -A get delete", "kube get --namespace=delete --all-namespaces delete"),
    ])
  func namesAsValues(given: String, expected: String) throws {
    #expect(try ArgumentList(line: given).normalized().joined(separator: " ") == expected)
  }

  @Test(
    "a command's own flags may precede its name, as in etcdctl",
    arguments: [
      ("endpoint --cluster health", "endpoint health --cluster"),
      ("--cluster=true endpoint -w json health", "endpoint health --cluster -w json"),
      ("endpoint --rev 3 hashkv", "endpoint hashkv --rev 3"),
      ("member --peer-urls http://h:1 add add", "member add --peer-urls http://h:1 add"),
      ("lease --keys=true timetolive 1", "lease timetolive --keys 1"),
      ("--rev 3 --prefix=true get get", "get --rev 3 --prefix get"),
      ("--prefix get a", "get --prefix a"),
      ("--prefix /a make-mirror h:1", "make-mirror --prefix /a h:1"),
      ("--prefix=/a check perf", "check perf --prefix /a"),
      ("--interactive=false user add ann", "user add --interactive=false ann"),
      ("--ttl 3 lock a -- echo -w", "lock --ttl 3 a -- echo -w"),
      ("kube -n shop -w get pods", "kube get -n shop -w pods"),
    ])
  func earlyFlags(given: String, usual: String) throws {
    #expect(try ArgumentList(line: given).normalized() == ArgumentList(line: usual).normalized())
    #expect(ArgumentList(line: given).errorLines == [])
  }

  @Test(
    "a group prints its help, also with global flags",
    arguments: [
      ("--endpoints a:1 lease", "USAGE: keelsonctl lease <subcommand>"),
      ("help lease", "USAGE: keelsonctl lease <subcommand>"),
      ("--debug", "Common tasks:"), ("help", "Common tasks:"),
      ("--help-all", "KEY SUBCOMMANDS:"),
    ])
  func groups(line: String, text: String) {
    #expect(ArgumentList(line: line).printedText?.contains(text) == true)
  }

  @Test(
    "errors are reported with etcdctl's messages",
    arguments: [
      ("put a b --nosuch", "unknown flag: --nosuch"),
      ("put a b --nosuch=1", "unknown flag: --nosuch"),
      ("--nosuch put a b", "unknown flag: --nosuch"),
      ("lease --nosuch", "unknown flag: --nosuch"),
      ("--endpoints h:1 pki ca", "unknown flag: --endpoints"),
      ("get -x a", "unknown shorthand flag: 'x' in -x"),
      ("nosuch a b", #"unknown command "nosuch" for "keelsonctl""#),
      ("--hex nosuch get a", #"unknown command "nosuch" for "keelsonctl""#),
      ("-w json lease nosuch", #"unknown command "nosuch" for "keelsonctl lease""#),
      ("backup list extra", #"unknown command "extra" for "keelsonctl backup list""#),
      ("get a --rev", "flag needs an argument: --rev"),
      ("get a -w", "flag needs an argument: 'w' in -w"),
      ("del a --user --prefix", "flag needs an argument: --user"),
      (
        "get a --limit 1 --rev x", #"invalid argument "x" for "--rev" flag: an integer is expected"#
      ),
      (
        "get a --prefix=maybe",
        #"invalid argument "maybe" for "--prefix" flag: true or false is expected"#
      ),
      ("watch a --", "bad number of arguments (found separator --, but no commands)"),
      ("watch a b c", "bad number of arguments"),
    ])
  func errors(line: String, message: String) {
    #expect(ArgumentList(line: line).errorLines.first == "Error: " + message)
  }

  @Test(
    "a wrong command line does not exit with the code for findings",
    arguments: [
      ("kube diff --nosuch", 2), ("diff -f a", 2), ("status --nosuch", 2),
      ("kube check-access --nosuch", 128), ("endpoint status --nosuch", 1),
    ] as [(String, Int32)])
  func exitCodes(line: String, status: Int32) {
    #expect(CheckFailed.status(1, of: ArgumentList(line: line), isParsed: false) == status)
  }

  @Test("the plugin takes kubectl's flags anywhere, also where keelsonctl has the same name")
  func pluginFlags() throws {
    let line = "--user ann -s https://h status --as=bob --as-group a -n shop"
    let flags = try Plugin.flags(in: ArgumentList(line: line, below: .plugin))
    #expect(flags.selection.userName == "ann")
    #expect(flags.selection.namespace == "shop")
    #expect(try ArgumentList(line: line, below: .plugin).normalized() == ["kube", "status"])
  }

  @Test(
    "the plugin refuses what needs the etcd API, and an impersonation without a user",
    arguments: [
      ("get pods --as -A", "Error: flag needs an argument: --as"),
      ("get --cert a", "Error: unknown flag: --cert; only keelsonctl uses the etcd API"),
      ("--context c --token t delete pod a -n b", "  keelsonctl kube delete pod a --namespace=b"),
      ("kube rotate-ca --finish", "  keelsonctl kube rotate-ca --finish"),
      ("member add m --peer-urls u --token t", "  keelsonctl member add m --peer-urls u"),
    ])
  func pluginErrors(line: String, lastLine: String) {
    #expect(ArgumentList(line: line, below: .plugin).errorLines.last == lastLine)
  }

  @Test("the command line of a watch keeps the command to run")
  func watchCommand() throws {
    let words = ["watch", "--rev", "3", "a", "b", "--", "sh", "-c", "echo --hex"]
    let watch = try #require(try ArgumentList(words).command() as? keelsonctl.Watch)
    #expect(watch.arguments.command == ["sh", "-c", "echo --hex"])
    #expect(try watch.arguments.request().startRevision.rawValue == 3)
  }

  @Test("arguments that are not UTF-8, or look like escapes, keep their bytes")
  func anyBytes() {
    var random = SeededGenerator(seed: 7)
    let fixed: [[UInt8]] = [
      [], [0xff], [0x80, 0x41], Array("\u{10FF80}\u{10FFFF}é".utf8), [0xf4, 0x8f, 0xbe],
      [0xc3], [0xed, 0xa0, 0x80],
    ]
    let made = (0..<500).map { _ in
      (0..<Int.random(in: 0...12, using: &random)).map { _ in
        UInt8.random(in: 0...255, using: &random)
      }
    }
    for bytes in fixed + made {
      #expect(ArgumentText.bytes(ArgumentText.text(bytes)) == bytes)
    }
    #expect(ArgumentText.text(Array("plain é".utf8)) == "plain é")
  }
}
