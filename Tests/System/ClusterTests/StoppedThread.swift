import Foundation
import KeelsonProcessHarness
import KeelsonTestSupport

/// Stops one thread of a member, as a read from a disk that never returns does. The others keep running.
struct StoppedThread {
  private var resumptions: [DispatchSemaphore] = []

  /// Stops both threads that take turns at running a member's replica.
  init(replicaOf pid: pid_t) async throws {
    for _ in 0..<2 {
      resumptions += try await StoppedThread("keelson-replica", of: pid).resumptions
    }
  }

  /// Stops the thread while it waits for work, because it then holds no lock that the others need.
  init(_ name: String, of pid: pid_t) async throws {
    let tasks = "/proc/\(pid)/task"
    self = try await eventually("\(name) to wait for work", seconds: 60) {
      let thread = try FileManager.default.contentsOfDirectory(atPath: tasks).first {
        Self.read("\(tasks)/\($0)/comm") == name + "\n" && Self.isIdle("\(tasks)/\($0)")
          && Self.read("\(tasks)/\($0)/status").contains("TracerPid:\t0\n")
      }
      guard let thread = thread.flatMap({ Int($0) }) else { return nil }
      let task = "\(tasks)/\(thread)"
      let stopped = try await StoppedThread(thread)
      try await waitUntil("\(name) to stop") { Self.read(task + "/stat").contains(") t ") }
      if Self.isIdle(task) { return stopped }

      // It has woken up before it was stopped.
      stopped.resume()
      try await waitUntil("\(name) to resume") {
        Self.read(task + "/status").contains("TracerPid:\t0\n")
      }
      return nil
    }
  }

  private init(_ thread: Int) async throws {
    let resumption = DispatchSemaphore(value: 0)
    resumptions = [resumption]
    let error: Int32 = await withCheckedContinuation { continuation in
      // The kernel resumes a tracee when the tracing thread exits.
      Thread.detachNewThread {
        // Swift does not import variadic C functions.
        typealias Ptrace = @convention(c) (Int, Int, Int, Int) -> Int
        let ptrace = unsafeBitCast(dlsym(nil, "ptrace"), to: Ptrace.self)
        let (seize, interrupt) = (0x4206, 0x4207)
        let isStopped = ptrace(seize, thread, 0, 0) == 0 && ptrace(interrupt, thread, 0, 0) == 0
        continuation.resume(returning: isStopped ? 0 : errno)
        if isStopped { resumption.wait() }
      }
    }
    guard error == 0 else { throw HarnessError("ptrace failed with errno \(error)") }
  }

  func resume() {
    for resumption in resumptions { resumption.signal() }
  }

  private static func read(_ path: String) -> String {
    (try? String(contentsOfFile: path, encoding: .utf8)) ?? ""
  }

  /// Whether the thread sleeps in `FutexSignal`, which calls FUTEX_WAIT_PRIVATE through libc's
  /// `syscall`. Swift's locks use another operation, and libc's own locks another instruction.
  private static func isIdle(_ task: String) -> Bool {
    // The number of the system call, six arguments, the stack pointer and the program counter.
    let call = read(task + "/syscall").split(whereSeparator: \.isWhitespace)
    guard call.count == 9, call[2] == "0x80", let counter = Int(call[8].dropFirst(2), radix: 16)
    else { return false }
    // Every process maps libc at a page boundary.
    return (counter - Int(bitPattern: dlsym(nil, "syscall"))) & 0xfff < 64
  }
}
