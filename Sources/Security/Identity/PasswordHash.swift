internal import CKeelsonCrypt
public import KeelsonPrimitives

/// bcrypt, as etcd stores passwords: `$2a$`, the cost, the salt and the hash, 60 characters.
///
/// Keelson's hashes start with `$2b$`, which etcd also accepts. That prefix implies that the password had at most 72
/// bytes, so a longer one can be rejected. A `$2a$` hash may be of a truncated password.
///
/// Cost: about 50 ms at cost 10, doubling with each step, on the caller's thread.
public enum PasswordHash {
  public static let costs = 4...31
  /// etcd's default cost.
  public static let standardCost = 10
  /// The number of password bytes that bcrypt uses. A longer password is rejected rather than truncated.
  public static let passwordBytesMax = 72

  private static let byteCount = 60

  /// Returns whether a password can be hashed: bcrypt stops at a zero byte, and after 72 bytes.
  public static func accepts(_ password: Bytes) -> Bool {
    password.count <= passwordBytesMax && !password.contains(0)
  }

  /// Hashes a password that passes `accepts`, with 16 random bytes as its salt.
  public static func make(_ password: Bytes, cost: Int, random: Bytes) -> Bytes {
    invariant(accepts(password), "a password of \(password.count) bytes cannot be hashed")
    invariant(random.count == 16, "a salt has 16 bytes, not \(random.count)")
    invariant(costs.contains(cost), "\(cost) is not a bcrypt cost")
    var setting = [CChar](repeating: 0, count: Int(CRYPT_GENSALT_OUTPUT_SIZE))
    let bytes = random.map { CChar(bitPattern: $0) }
    let isKnown = unsafe keelson_bcrypt_setting(UInt(cost), bytes, &setting)
    invariant(isKnown == 1, "libcrypt has no bcrypt")
    let length = setting.firstIndex(of: 0) ?? setting.count
    let text = Bytes(setting[..<length].map { UInt8(bitPattern: $0) })
    guard let hash = hash(password, setting: text) else { fatalError("libcrypt has no bcrypt") }
    return hash
  }

  /// Returns whether a password matches a hash. A malformed hash matches nothing.
  public static func verify(_ password: Bytes, against stored: Bytes) -> Bool {
    guard cost(of: stored) != nil, !password.contains(0) else { return false }
    // Hash as `$2b$`: libcrypt's `$2a$` has a countermeasure for an old bug, which Go's implementation does not apply.
    guard let hash = hash(password, setting: marker + stored[4...]) else { return false }
    var difference: UInt8 = 0
    for offset in 4..<byteCount { difference |= hash[offset] ^ stored[offset] }
    let isTooLong = password.count > passwordBytesMax && stored.starts(with: marker)
    return difference == 0 && !isTooLong
  }

  /// Verifies a password, and pads a failure to at least the time of `leastCost`, even without a stored hash.
  ///
  /// An empty password is no password. etcd's clients can store its hash, but it matches nothing here.
  static func verify(_ password: Bytes, against stored: Bytes?, leastCost: Int) -> Bool {
    // A password with a zero byte is invalid, but must take the same time to fail.
    let tried = password.filter { $0 != 0 }
    guard !tried.isEmpty, let stored, let cost = cost(of: stored) else {
      spend(tried, leastCost)
      return false
    }
    if verify(tried, against: stored) { return tried.count == password.count }
    // Each cost doubles the work, so hashing once at each cost up to `leastCost` makes up the difference.
    for missing in cost..<max(cost, leastCost) { spend(tried, missing) }
    return false
  }

  /// Returns the cost of a hash; nil if it is not a bcrypt hash.
  public static func cost(of stored: Bytes) -> Int? {
    guard stored.count == byteCount, isBcrypt(stored),
      let cost = Int(String(decoding: stored[4..<6], as: UTF8.self)), costs.contains(cost)
    else { return nil }
    return cost
  }

  /// Computes a dummy hash, to take the time of a verification.
  private static func spend(_ password: Bytes, _ cost: Int) {
    let digits = (cost < 10 ? "0" : "") + "\(cost)$"
    _ = hash(password, setting: marker + Bytes(digits.utf8) + Bytes(repeating: 0x2E, count: 22))
  }

  private static let marker = Bytes("$2b$".utf8)

  private static func isBcrypt(_ stored: Bytes) -> Bool {
    ["$2a$", "$2b$", "$2y$"].contains { stored.starts(with: $0.utf8) }
  }

  private static func hash(_ password: Bytes, setting: Bytes) -> Bytes? {
    var output = [CChar](repeating: 0, count: 64)
    let phrase = password.map { CChar(bitPattern: $0) } + [0]
    let settingText = setting.map { CChar(bitPattern: $0) } + [0]
    guard unsafe keelson_bcrypt(phrase, settingText, &output) == 1 else { return nil }
    let length = output.firstIndex(of: 0) ?? output.count
    return length == byteCount ? output[..<length].map { UInt8(bitPattern: $0) } : nil
  }
}
