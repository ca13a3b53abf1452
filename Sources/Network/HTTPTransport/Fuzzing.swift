package import KeelsonPrimitives
internal import NIOCore

/// Feeds arbitrary bytes to the client's end of an HTTP/2 connection with two open calls.
public func fuzzHTTP2Client(_ bytes: [UInt8]) {
  let mailbox = EventLoopMailbox(eventLoop: nil)
  var configuration = ClientConfiguration()
  configuration.maxMessageBytes = 1_048_576
  let session = HTTP2ClientSession(
    configuration: configuration, authority: "localhost", mailbox: mailbox)
  var ends = 0
  for _ in 0..<2 {
    let call = ClientCall(
      path: "/f.F/Stream", headers: [], deadline: nil, maxMessageBytes: 1_048_576,
      onMessage: { _ in }, onEnd: { _ in ends += 1 })
    session.start(call)
    session.send([1, 2, 3], on: call)
  }
  _ = session.produce(limit: 65_536)
  feed(bytes, to: session, mailbox, preface: []) { session.tick() }
  session.connectionLost(CallStatus(.cancelled))
  invariant(ends == 2, "\(ends) of 2 calls have ended")
}

/// Decompresses arbitrary bytes as a gzip message of at most 64 KiB.
public func fuzzGzip(_ bytes: [UInt8]) {
  guard let restored = try? Gzip.decompress(bytes, limit: 65_536) else { return }
  invariant(restored.count <= 65_536, "\(restored.count) bytes were restored")
}

/// Feeds the input of a fuzzer to a session, in the pieces that its first byte selects.
package func feed(
  _ bytes: [UInt8], to session: HTTP2Session, _ mailbox: EventLoopMailbox, preface: Bytes,
  afterEach check: () -> Void
) {
  guard let choice = bytes.first else { return }
  let input = (choice & 1 == 0 ? preface : []) + bytes.dropFirst()
  let step = [1, 7, 100, 16_384][Int(choice >> 1 & 3)]
  var position = 0
  while position < input.count, !session.isOver {
    let end = min(position + step, input.count)
    unsafe input.withUnsafeBytes {
      unsafe session.receive(UnsafeRawBufferPointer(rebasing: $0[position..<end]))
    }
    position = end
    mailbox.drain()
    // Some inputs simulate a peer that does not read.
    if choice & 8 == 0 { _ = session.produce(limit: 65_536) }
    check()
  }
}
