struct ServiceAccountStrategy: ResourceStrategy {
  var kinds: [String] { ["/ServiceAccount"] }
  var returnsDeletedObject: Bool { true }
}
