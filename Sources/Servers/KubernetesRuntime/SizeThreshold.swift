/// Sizes that select where and how a request is processed.
package enum SizeThreshold {
  /// The maximum size of an object that is encoded or partly updated on the event loop, which takes less than a millisecond.
  package static let inlineRead = 8_192
  /// The same for an object, or a list, whose stored protobuf is only copied or transcoded.
  package static let inlineCopy = 98_304
  /// The maximum size of a write that is admitted on the event loop. A node's Lease is smaller, and a Pod is larger.
  package static let inlineWrite = 1_536
  /// The maximum size of a CRD without objects whose schemas are compiled on first use.
  package static let deferredCRD = 262_144
  /// The maximum number of objects of a list that is served on the event loop.
  package static let inlineListObjects = 128
  /// The response size from which gzip is used if the client accepts it, as in kube-apiserver.
  package static let compression = 131_072
  /// The number of keys to count, and of objects to scan, that takes about 50 ms and so is a long read.
  package static let longCountKeys = 100_000
  package static let longReadObjects = 5_000
  /// The number of objects from which a selector uses an index. Scanning fewer takes about two milliseconds.
  package static let indexedObjects = 1_000
  /// The same where a scan costs more: for the parameters of a policy, which each write selects,
  /// and for a CRD with a conversion webhook, whose objects are read in full.
  package static let indexedCostlyObjects = 64
  /// The number of matches in an index beyond which a list scans, because each page would sort them all.
  package static let indexCandidates = 10_000
  /// The maximum size of a custom resource, and of a built-in object, whose events reach only the watches that select it.
  /// Writes wait while it is read, and JSON must be scanned up to the selected field.
  package static let classifiedJSON = 32_768
  package static let classifiedProtobuf = 262_144
  /// The maximum number of labels and fields by which a watch is indexed, and of the combinations
  /// of their values in `label in (…)`.
  package static let watchedFields = 6
  package static let watchedValues = 32
}
