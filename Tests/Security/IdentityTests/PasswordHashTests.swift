import Glibc
import KeelsonPrimitives
import Testing

@testable import KeelsonIdentity

@Suite("Passwords")
struct PasswordHashTests {
  private static let salt = Bytes(1...16)

  @Test("a hash is a bcrypt hash that etcd reads, and only its password matches")
  func roundTrip() {
    let hash = PasswordHash.make(Bytes("secret".utf8), cost: 4, random: Self.salt)
    #expect(hash.count == 60 && hash.starts(with: "$2b$04$".utf8))
    #expect(PasswordHash.verify(Bytes("secret".utf8), against: hash))
    for wrong in ["", "Secret", "secret ", "secre", "secret\0"] {
      #expect(!PasswordHash.verify(Bytes(wrong.utf8), against: hash), "\(wrong)")
    }
  }

  @Test(
    "known hashes match, whatever their minor version",
    arguments: [
      ("U*U", "$2a$05$CCCCCCCCCCCCCCCCCCCCC.E5YPO9kmyuRGyh0XouQYb4YMJKvyOeW"),
      ("U*U", "$2b$05$CCCCCCCCCCCCCCCCCCCCC.E5YPO9kmyuRGyh0XouQYb4YMJKvyOeW"),
      ("U*U*U", "$2a$05$XXXXXXXXXXXXXXXXXXXXXOAcXxm9kjPGEMsLznoKqmqw7tc8WCx4a"),
      ("", "$2a$05$CCCCCCCCCCCCCCCCCCCCC.7uG0VCzI2bS7j6ymqJi9CdcdxiRTWNy"),
    ])
  func vectors(password: String, hash: String) {
    #expect(PasswordHash.verify(Bytes(password.utf8), against: Bytes(hash.utf8)))
    #expect(!PasswordHash.verify(Bytes("other".utf8), against: Bytes(hash.utf8)))
  }

  @Test("no login succeeds with the empty password, even if its hash is stored")
  func emptyPassword() {
    let hash = PasswordHash.make([], cost: 4, random: Self.salt)
    for password in [[], [0]] as [Bytes] {
      #expect(!PasswordHash.verify(password, against: hash, leastCost: 4))
    }
  }

  @Test("a malformed hash matches nothing")
  func noHash() {
    let short = Bytes("$2a$04$abc".utf8)
    let other = Bytes("$6$".utf8) + Bytes(repeating: 0x61, count: 57)
    let odd = Bytes("$2a$zz$".utf8) + Bytes(repeating: 0x61, count: 53)
    for stored in [[], short, other, odd] as [Bytes] {
      #expect(!PasswordHash.verify([], against: stored))
      #expect(!PasswordHash.verify(Bytes("a".utf8), against: stored))
    }
  }

  @Test("passwords that bcrypt would truncate are not accepted")
  func bounds() {
    #expect(PasswordHash.accepts([]))
    #expect(PasswordHash.accepts(Bytes(repeating: 0x61, count: 72)))
    #expect(!PasswordHash.accepts(Bytes(repeating: 0x61, count: 73)))
    #expect(!PasswordHash.accepts([0x61, 0, 0x62]))
  }

  @Test("bytes after the first 72 matter for our hashes, and are ignored for etcd's")
  func longPasswords() {
    let longest = Bytes(repeating: 0x61, count: 72)
    let ours = PasswordHash.make(longest, cost: 4, random: Self.salt)
    let theirs = Bytes("$2a$".utf8) + ours[4...]
    #expect(PasswordHash.verify(longest, against: ours))
    #expect(!PasswordHash.verify(longest + [0x62], against: ours))
    #expect(PasswordHash.verify(longest, against: theirs))
    #expect(PasswordHash.verify(longest + [0x62], against: theirs))
    #expect(!PasswordHash.verify(longest.dropLast() + [0x62, 0x61], against: theirs))
  }

  @Test("a rejection takes the same work for cheap, costly, missing and malformed hashes")
  func sameWork() {
    func milliseconds(_ stored: Bytes?, _ password: String) -> Double {
      func now() -> Double {
        var time = timespec()
        clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time)
        return Double(time.tv_sec) * 1_000 + Double(time.tv_nsec) / 1_000_000
      }
      let start = now()
      #expect(!PasswordHash.verify(Bytes(password.utf8), against: stored, leastCost: 8))
      return now() - start
    }
    let own = Bytes("secret".utf8)
    let cases: [(Bytes?, String)] = [
      (PasswordHash.make(own, cost: 8, random: Self.salt), "wrong"),
      (PasswordHash.make(own, cost: 4, random: Self.salt), "wrong"),
      (PasswordHash.make(own, cost: 7, random: Self.salt), "wrong"),
      (nil, "wrong"), ([], "wrong"), (nil, "with\0zero"),
    ]
    // Takes the minimum of several interleaved runs: other load on the machine only adds time, and to all of them.
    var least = [Double](repeating: .infinity, count: cases.count)
    for _ in 0..<5 {
      for (place, one) in cases.enumerated() {
        least[place] = min(least[place], milliseconds(one.0, one.1))
      }
    }
    // A cost lower by one would be half the work.
    for other in least { #expect(abs(other / least[0] - 1) < 0.4, "\(least)") }
  }
}
