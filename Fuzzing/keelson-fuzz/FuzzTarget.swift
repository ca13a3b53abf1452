import Glibc
import KeelsonFuzzEntries

// The entry is chosen by the environment, because libFuzzer owns the command line.

/// The entry of this process. If none is selected, it prints the valid names and exits.
private let entry: FuzzEntry = {
  guard let name = getenv("KEELSON_FUZZ_ENTRY").map({ String(cString: $0) }),
    let entry = FuzzEntry(rawValue: name)
  else {
    for entry in FuzzEntry.allCases { print(entry.rawValue) }
    exit(0)
  }
  return entry
}()

/// libFuzzer's initialization hook. It writes the seeds to the folder that `KEELSON_FUZZ_SEEDS` names.
@_cdecl("LLVMFuzzerInitialize")
func initialize(
  _ count: UnsafeMutablePointer<CInt>,
  _ arguments: UnsafeMutablePointer<UnsafeMutablePointer<UnsafeMutablePointer<CChar>?>?>
) -> CInt {
  let chosen = entry
  guard let folder = getenv("KEELSON_FUZZ_SEEDS").map({ String(cString: $0) }) else { return 0 }
  for (place, seed) in chosen.seeds.enumerated() {
    guard let file = fopen("\(folder)/seed-\(place)", "w") else {
      print("cannot write a seed to \(folder): \(String(cString: strerror(errno)))")
      exit(2)
    }
    fwrite(seed, 1, seed.count, file)
    fclose(file)
  }
  return 0
}

/// libFuzzer calls this with each input.
@_cdecl("LLVMFuzzerTestOneInput")
func testOneInput(_ bytes: UnsafePointer<UInt8>?, _ count: Int) -> CInt {
  entry.run(Array(UnsafeBufferPointer(start: bytes, count: count)))
  return 0
}
