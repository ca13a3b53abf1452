internal import Glibc
public import KeelsonEnvironment
internal import Synchronization

/// Cryptographically secure random numbers from the kernel.
public final class LinuxEntropy: Entropy {
  /// A shared buffer that amortizes the system call, which costs more than most uses of a random number.
  private static let reserve = Mutex(Reserve())

  public init() {}

  public func next() -> UInt64 { Self.reserve.withLock { $0.next() } }

  /// A buffer of unused random numbers.
  private struct Reserve {
    /// 256 bytes, the most that `getentropy` returns in one call.
    private var numbers = InlineArray<32, UInt64>(repeating: 0)
    private var left = 0

    mutating func next() -> UInt64 {
      if left == 0 { refill() }
      left -= 1
      let number = numbers[left]
      // Erase the number, so that a later memory disclosure cannot reveal it.
      numbers[left] = 0
      return number
    }

    private mutating func refill() {
      var span = numbers.mutableSpan
      let result = unsafe span.withUnsafeMutableBytes { bytes in
        unsafe getentropy(bytes.baseAddress, bytes.count)
      }
      guard result == 0 else { fatalError("the kernel gives no random numbers (errno \(errno))") }
      left = numbers.count
    }
  }
}
