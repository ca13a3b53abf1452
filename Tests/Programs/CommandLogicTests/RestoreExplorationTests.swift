import KeelsonMember
import Testing

@testable import KeelsonBackupTasks

@Suite("A restore after each history of up to four changes")
struct RestoreExplorationTests {
  /// What the machines of a cluster keep outside their data. A number is an address.
  private struct Site: Hashable {
    struct Machine: Hashable {
      var flags: Set<Int>
      var recorded: Set<Int> = []
      var isDown = false
    }

    var machines: [Int: Machine] = [:]
    /// Each list of voters that a snapshot may have.
    var pastVoters: Set<Set<Int>> = []
    var voters: Set<Int> { Set(machines.keys) }

    /// The sites after an addition, a removal, a move, a forced start or an outage.
    var successors: [Site] {
      let new = pastVoters.joined().max()! + 1
      var sites = [changed { $0[new] = Machine(flags: voters.union([new])) }]
      for (address, machine) in machines {
        if machines.count > 1 { sites.append(changed { $0[address] = nil }) }
        sites.append(
          changed {
            $0[address] = nil
            $0[new] = Machine(flags: machine.flags.subtracting([address]).union([new]))
          })
        sites.append(changed { $0 = [address: Machine(flags: machine.flags)] })
        sites.append(changed { $0[address]?.isDown.toggle() })
      }
      return sites
    }

    func changed(_ change: (inout [Int: Machine]) -> Void) -> Site {
      var site = self
      change(&site.machines)
      let voters = site.voters
      site.pastVoters.insert(voters)
      for (address, machine) in site.machines where !machine.isDown {
        site.machines[address]?.recorded = voters
      }
      return site
    }
  }

  /// One machine's restore. Many histories lead to the same one.
  private struct Restore: Hashable {
    enum Outcome { case currentVoters, refusal, falseSuccess }

    let address: Int
    let machine: Site.Machine
    let voters: Set<Int>
    let saved: Set<Int>

    func outcome(hasRecord: Bool) -> Outcome {
      let record = RecordedVoters(voters: list(machine.recorded), flags: list(machine.flags))
      let membership = RestoredMembership(
        peerURLs: Array(list([address]).urls), flags: record.flags, record: hasRecord ? record : nil
      )
      do {
        let chosen = try membership.choose(.init(voters: list(saved)))
        return chosen == list(voters) ? .currentVoters : .falseSuccess
      } catch {
        #expect("\(error)".contains("--initial-cluster"))
        return .refusal
      }
    }

    private func list(_ addresses: Set<Int>) -> VoterList {
      VoterList(addresses.map { InitialMember(name: "m\($0)", peerURLs: ["http://m\($0):1"]) })
    }
  }

  private static let restores: Set<Restore> = {
    var sites: Set<Site> = []
    for founders: Set in [[0], [0, 1, 2]] {
      sites.insert(
        Site().changed { for address in founders { $0[address] = .init(flags: founders) } })
    }
    for _ in 0..<4 { sites.formUnion(sites.flatMap(\.successors)) }

    var restores: Set<Restore> = []
    for site in sites {
      for (address, machine) in site.machines {
        for saved in site.pastVoters {
          restores.insert(
            Restore(address: address, machine: machine, voters: site.voters, saved: saved))
        }
      }
    }
    return restores
  }()

  @Test(
    "chooses the voters of a current backup, or refuses", arguments: [false, true])
  func currentBackup(hasRecord: Bool) throws {
    for restore in Self.restores where restore.saved == restore.voters {
      let outcome = restore.outcome(hasRecord: hasRecord)
      try #require(outcome != .falseSuccess, "\(restore)")

      let known = hasRecord ? restore.machine.recorded : restore.machine.flags
      if known == restore.voters, known.count > 1 {
        try #require(outcome == .currentVoters, "\(restore)")
      }
    }
  }

  @Test("is not misled by an old snapshot if the record is current")
  func oldSnapshot() throws {
    for restore in Self.restores where restore.machine.recorded == restore.voters {
      try #require(
        restore.outcome(hasRecord: true) != .falseSuccess, "\(restore)")
    }
  }

  /// No source knows the voters then. This is why the recipe compares what the machines print.
  @Test("can be misled by an old snapshot without the record")
  func withoutRecord() {
    let isMisled = Self.restores.contains {
      $0.outcome(hasRecord: false) == .falseSuccess
    }
    #expect(isMisled)
  }
}
