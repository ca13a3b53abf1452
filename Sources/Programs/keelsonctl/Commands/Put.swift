internal import ArgumentParser
internal import KeelsonClient
internal import KeelsonPrimitives

/// The flags of a put, on the command line and in transactions.
struct PutArguments: ParsableArguments {
  @Option(
    valueName: "id",
    help: "The lease of the key, in hexadecimal. When it expires, the key is deleted.")
  var lease = "0"

  @Flag(help: "Also print the previous key-value pair.")
  var prevKv = false

  @Flag(help: "Keep the key's current value.")
  var ignoreValue = false

  @Flag(help: "Keep the key's current lease.")
  var ignoreLease = false

  @Argument(
    help: ArgumentHelp(
      "The key and the value. Without a value, the command reads it from standard input.",
      valueName: "key> <value"))
  var words: [String] = []

  static let usage = "put command needs 1 argument and input from stdin or 2 arguments"

  /// Builds the request. `readValue` is called if the arguments contain no value.
  func request(readValue: () throws(Failure) -> Bytes) throws(Failure) -> PutRequest {
    guard let key = words.first, words.count <= 2 else { throw .usage(Self.usage) }
    let value: Bytes
    if ignoreValue {
      try words.require(
        count: 1, or: "put command needs only 1 argument when 'ignore-value' is set")
      value = []
    } else {
      value = words.count == 2 ? ArgumentText.bytes(words[1]) : try readValue()
    }
    var request = PutRequest(ArgumentText.bytes(key), value)
    request.lease = try LeaseArgument.lease(lease, "bad lease ID (%), expecting ID in Hex")
    request.returnsPrevious = prevKv
    request.keepsValue = ignoreValue
    request.keepsLease = ignoreLease
    return request
  }
}

struct Put: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "put",
    abstract: "Writes a key.",
    usage: "keelsonctl put [options] <key> <value> (<value> can also be given from stdin)",
    discussion: """
      If a key or value begins with '-', write '--' before the key.
      """,
    examples: [
      "keelsonctl put /config/mode fast",
      "keelsonctl put /config/file < file",
      "keelsonctl put -- -key -value",
    ])

  @OptionGroup var arguments: PutArguments
  @OptionGroup(title: "Global options") var global: GlobalOptions

  func run() async throws {
    let session = try Session(global)
    let request = try arguments.request { () throws(Failure) in
      let value = try Input.readAll()
      if value.isEmpty { throw .usage(PutArguments.usage) }
      return value
    }
    try session.print(.put(try await session.client.put(request).message))
  }
}

enum LeaseArgument {
  /// Parses a hexadecimal lease ID.
  /// - Parameter message: the error message, in which `%` is replaced with the reason.
  static func lease(_ text: String, _ message: String) throws(Failure) -> LeaseID {
    do throws(Failure) {
      return LeaseID(try GoSyntax.integer(text, radix: 16))
    } catch {
      throw .badArguments(
        message.split(separator: "%", omittingEmptySubsequences: false)
          .joined(separator: error.message))
    }
  }
}
