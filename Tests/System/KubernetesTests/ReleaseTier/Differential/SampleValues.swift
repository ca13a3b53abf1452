import KeelsonDocuments
import KeelsonPrimitives

/// The values from which random schemas and objects are drawn.
enum SampleValues {
  static func parsed(_ json: String) -> [Value] {
    guard let elements = (try? Value(json: Array(json.utf8)))?.elements else {
      fatalError("the samples are no JSON array: \(json)")
    }
    return elements
  }

  static let names = ["a", "b", "c", "d", "kind", "a-rather-long-property-name", "x.y"]
  static let strings = parsed(
    #"["", "a", "b", "ab", "abc", "b1", "Hello", "<a&b>", "\u00e9", "e\u0301", "50%"]"#)
  static let integers = parsed("[-3, -1, 0, 1, 2, 3, 4, 6, 10, 100]")
  static let largeIntegers = parsed("[2147483648, 9007199254740991, -4294967297]")
  static let fractions = parsed("[-1.5, 0.1, 0.25, 0.3, 0.5, 1.5, 2.5, 7.5, 0.00001]")
  static let patterns = parsed(#"["^a", "b$", "^[a-z]*$", "\\d", "^.$", "(?i)^h"]"#)
  /// Values of any type, for places where they are unexpected or where anything is allowed.
  static let anything = parsed(
    #"""
    [null, null, null, true, 0, 7, -1, 1.5, "", "text", [], [1], [null], [{"u": 1}], {}, {"u": 1},
     {"a": null}, {"u": {"v": [{"w": null}]}}]
    """#)

  /// Metadata of embedded resources. Later ones are more likely to be pruned or rejected.
  static let metadata = parsed(
    #"""
    [{"name": "n"}, {"name": "N n", "namespace": "ns", "labels": {"k": "v"}}, {}, {"labels": {}, "name": ""},
     {"creationTimestamp": null, "annotations": {"a/b": "c"}}, {"name": "n", "unknown": 1},
     {"creationTimestamp": "2026-01-02T03:04:05+01:00", "finalizers": ["a.example/b"], "generation": 0},
     {"ownerReferences": [{"apiVersion": "v1", "kind": "K", "name": "o", "uid": "1", "unknown": 1}]},
     {"name": "a/b"}, {"generateName": "%"}, {"namespace": "N"}, {"labels": {"k": "-"}}, {"generation": -1},
     {"name": 1}, {"labels": {"k": null}}]
    """#)

  /// Each format with valid and nearly valid strings. kube-apiserver ignores the last two formats. The
  /// formats `k8s-short-name` and `k8s-long-name` are missing, because Kubernetes 1.34 does not check them yet.
  static let formats: [(name: String, samples: [Value])] = [
    (
      "bsonobjectid",
      #"["507f1f77bcf86cd799439011", "507F1F77BCF86CD79943901", "507f1f77bcf86cd79943901g"]"#
    ),
    ("byte", #"["YQ==", "YWJj", "YWI=", "YR==", "YQ", "YW\nJj", "YQ==YQ==", "-_-_", "===="]"#),
    (
      "cidr",
      #"["10.0.0.0/8", "010.0.0.1/032", "::/0", "::1/129", "10.0.0.0", "1.1.1.1/33", "1.1.1/8"]"#
    ),
    (
      "creditcard",
      #"["4111 1111 1111 1111", "4111111111111112", "378282246310005", "x5555555555554444", "0"]"#
    ),
    ("date", #"["2024-02-29", "2026-02-29", "0000-01-01", "2026-1-02", "2026-01-02T00:00:00Z"]"#),
    (
      "date-time",
      #"""
      ["2026-01-02T03:04:05Z", "2026-01-02t03:04:05.123456789z", "2026-01-02T03:04:05,5+99:99",
       "2026-01-02T03:04:05+01:00", "2026-01-02T24:00:00Z", "2026-02-30T00:00:00Z", "2026-01-02T03:04:05",
       "2026-01-02 03:04:05Z", "2026-01-02T03:04:60Z"]
      """#
    ),
    (
      "duration",
      #"["1h30m", "0", "-.5s", "3 days", "in 2 Weeks", "5 hrs", "1", "soon", "1.s", "2y", "P1D"]"#
    ),
    (
      "email",
      #"""
      ["a@b.example", "A B <a@b>", "\"a b\"@c", "a@b (c)", "<a@b>", "a@[10.0.0.1]", "g: a@b;", "a..b@c", "a@",
       "a b@c", "a@b, c@d", "a@b.", "\u00e9@b"]
      """#
    ),
    ("hexcolor", ##"["#fff", "A0B1C2", "#ffff", "#ggg"]"##),
    (
      "hostname",
      #"["a.example", "a-b", "ab-c", "a-", "a-b.c-d.ef", "a.b", "1.1.1.1", "-_-", "a.example.", "\u00e9.fr"]"#
    ),
    (
      "ipv4",
      #"["1.2.3.4", "01.002.3.0004", "::ffff:1.2.3.4", "1.1.1", "256.1.1.1", "::1", "1.2.3.4 "]"#
    ),
    (
      "ipv6",
      #"["::1", "2001:DB8::", "::ffff:1.2.3.4", "1.2.3.4", "fe80::1%e", ":::", "00001::", "1:2:3:4:5:6:7::"]"#
    ),
    ("isbn", #"["0321751043", "978-0321751041", "0321751044"]"#),
    ("isbn10", #"["0-321 75104-3", "080442957X", "080442957x", "9780321751041"]"#),
    ("isbn13", #"["978-0321751041", "9780321751042", "0321751043"]"#),
    (
      "mac",
      #"["00:1a:2B:3c:4d:5e", "00-1a-2b-3c-4d-5e-6f-70", "001a.2b3c.4d5e", "00:1a:2b:3c:4d", "00:1a-2b:3c:4d:5e"]"#
    ),
    ("password", #"["anything"]"#),
    (
      "rgbcolor",
      #"["rgb(0,128,255)", "rgb( 1 , 2 , 3 )", "rgb(256,0,0)", "rgb(01,2,3)", "rgb(1,2)"]"#
    ),
    ("ssn", #"["123-45-6789", "123 45-6789", "123456789"]"#),
    (
      "uri",
      #"""
      ["https://a.example:1/b?c#d", "/a b", "mailto:a@b", "a:", "*", "http://[::1]/", "a/b", "::", "http://a b/",
       "http://a:b/", "/%zz", "http://a#b", "//a", "/a?%zz"]
      """#
    ),
    (
      "uuid",
      #"["123e4567-e89b-12d3-a456-426614174000", "123E4567E89B12D3A456426614174000", "123e4567"]"#
    ),
    ("uuid3", #"["123e4567-e89b-32d3-0456-426614174000", "123e4567-e89b-42d3-a456-426614174000"]"#),
    ("uuid4", #"["123e4567-e89b-42d3-a456-426614174000", "123e4567-e89b-42d3-0456-426614174000"]"#),
    ("uuid5", #"["123e4567-e89b-52d3-B456-426614174000", "123e4567-e89b-42d3-a456-426614174000"]"#),
    ("time", #"["25:00"]"#),
    ("IPv4", #"["1.1.1"]"#),
  ].map { ($0, parsed($1)) }
}
