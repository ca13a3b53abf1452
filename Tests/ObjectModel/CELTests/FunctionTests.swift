import KeelsonCEL
import KeelsonPrimitives
import Testing

/// Each case is an expression and its result.
@Suite("CEL functions")
struct FunctionTests {
  @Test(
    "strings",
    arguments: [
      ("size('aä😀') == 3 && 'aä😀'.size() == 3", "true"), ("'abcabc'.indexOf('c', 3)", "5"),
      ("'abcabc'.lastIndexOf('bc')", "4"), ("'äbc'.substring(1, 2) + 'abc'.charAt(2)", "'bc'"),
      ("'abc'.substring(4)", "error: index out of range: 4"),
      ("'a,b,c'.split(',', 2)", "['a', 'b,c']"),
      ("'abc'.split('')", "['a', 'b', 'c']"), ("'aaa'.replace('a', 'b', 2)", "'bba'"),
      ("'ab'.replace('', '-')", "'-a-b-'"), ("['a', 'b'].join('/')", "'a/b'"),
      ("' \\u00a0a '.trim()", "'a'"),
      ("'aÄ'.upperAscii() + 'BÄ'.lowerAscii() + 'ab'.reverse()", "'AÄbÄba'"),
      ("'abab'.contains('bab') && !'abab'.contains('bb')", "true"),
      ("strings.quote('a\"\\n')", "'\"a\\\"\\n\"'"),
      (
        "'%s %d %.2f %x %b %o %e %%'.format(['a', 7, 2.675, 255, 5, 8, 12345.678])",
        "'a 7 2.67 ff 101 10 1.234568e+04 %'"
      ),
      (
        "'%s'.format([{'b': [1.5, null], 'a': duration('90s')}])",
        #"'{"a":duration("90s"), "b":[1.500000, null]}'"#
      ),
      (
        "'%d'.format(['a'])",
        "error: error during formatting: decimal clause can only be used on integers, was given string"
      ),
    ])
  func texts(source: ByteString, expected: ByteString) { #expect(outcome(source) == expected) }

  @Test(
    "conversions",
    arguments: [
      ("int('-5') + int(2.9) + int(3u)", "0"),
      ("int(1e30)", "error: integer overflow: out of range"),
      ("string(1000000.0) + string(0.00001) + string(12.5)", "'1e+061e-0512.5'"),
      ("uint(-1)", "error: unsigned integer overflow: out of range"),
      ("bool('T')", "true"),
      ("bool('yes')", "error: type conversion error from 'string' to 'bool'"),
      ("double('1e3')", "1000.0d"),
      ("string(b'\\xff')", "error: invalid UTF-8 in bytes, cannot convert to string"),
      ("base64.encode(b'hello') + string(base64.decode('YWI'))", "'aGVsbG8=ab'"),
      (
        "string(duration('1h0.5s')) + string(timestamp('2024-01-01T00:00:00.120Z'))",
        "'3600.5s2024-01-01T00:00:00.12Z'"
      ),
    ])
  func conversions(source: ByteString, expected: ByteString) {
    #expect(outcome(source) == expected)
  }

  @Test(
    "timestamps and durations",
    arguments: [
      ("timestamp('2024-03-01T00:00:00Z') - duration('24h')", "2024-02-29T00:00:00Z"),
      ("timestamp('2024-03-01T00:30:00+01:00').getHours()", "23"),
      ("timestamp('2024-03-01T00:30:00Z').getHours('-02:30')", "22"),
      ("timestamp('2024-12-31T00:00:00Z').getDayOfYear()", "365"),
      ("timestamp('1969-12-31T23:59:59Z').getDayOfWeek()", "3"),
      (
        "timestamp('9999-12-31T23:59:59Z') + duration('1s')",
        "error: timestamp overflow: out of range"
      ),
      ("duration('90m').getHours()", "1"),
      ("duration('2562048h')", "refused: invalid duration argument"),
      ("timestamp('2024-02-30T00:00:00Z')", "refused: invalid timestamp argument"),
      ("timestamp(0).getHours('Mars/Base')", "error: unknown time zone \"Mars/Base\""),
    ])
  func times(source: ByteString, expected: ByteString) { #expect(outcome(source) == expected) }

  @Test(
    "lists, sets and numbers",
    arguments: [
      ("[3, 1, 2].sort() == [1, 2, 3] && [1, 2].isSorted()", "true"),
      ("[1, 2, 3].sum() + [4, 9].max() + [7, 5].min()", "20"),
      ("[].max()", "error: max called on empty list"), ("['a', 'b', 'a'].lastIndexOf('a')", "2"),
      ("[1, 1, 2].distinct() + [3, 4].reverse() + [1, 2, 3].slice(1, 2)", "[1, 2, 4, 3, 2]"),
      ("[[1], [2, 3]].flatten()", "[1, 2, 3]"), ("lists.range(3)", "[0, 1, 2]"),
      ("[1, 2].first().value()", "1"),
      (
        "sets.contains([1, 2], [2]) && sets.equivalent([1, 1], [1]) && !sets.intersects([1], [2])",
        "true"
      ),
      ("math.greatest(1, 5, 3) + math.least([4, 2])", "7"),
      ("math.ceil(1.2) + math.round(-1.5)", "0.0d"),
      ("math.bitShiftRight(-1024, 3)", "2305843009213693824"),
      ("math.abs(-9223372036854775808)", "error: integer overflow"),
    ])
  func lists(source: ByteString, expected: ByteString) { #expect(outcome(source) == expected) }

  @Test(
    "addresses and URLs",
    arguments: [
      ("string(ip('2001:DB8:0:0:1::1'))", "'2001:db8::1:0:0:1'"),
      ("isIP('010.0.0.1') || isIP('1.2.3') || isIP('::1%lo')", "false"),
      ("ip('10.0.0.1') == ip('::ffff:a00:1') && ip('::1').isLoopback()", "true"),
      ("ip.isCanonical('::0')", "false"), ("cidr('10.1.2.3/8').containsIP('10.200.0.1')", "true"),
      ("cidr('10.0.0.0/8').containsCIDR('10.0.0.0/7') || isCIDR('10.0.0.0/33')", "false"),
      ("string(cidr('10.1.2.3/12').masked())", "'10.0.0.0/12'"),
      ("isIP('2001:+db8::-0') || isIP('::ffff:1.2.3.4') || isCIDR('10.0.0.0/08')", "false"),
      ("cidr('::/0').containsIP('fe80::1')", "true"),
      ("url('https://u:p@a.com:80/x y?k=1&k=%32#f').getEscapedPath()", "'/x%20y'"),
      ("url('https://a.com/?k=1&k=%32&j').getQuery()", "{'j': [''], 'k': ['1', '2']}"),
      (
        "url('https://[::1]:80/').getHost() + url('https://[::1]:80/').getHostname()",
        "'[::1]:80::1'"
      ),
      ("isURL('https://a:b:c/') || isURL('../a') || isURL('')", "false"),
      ("url('/a').getPort()", "''"),
    ])
  func network(source: ByteString, expected: ByteString) { #expect(outcome(source) == expected) }

  @Test(
    "quantities, versions and formats",
    arguments: [
      ("quantity('1536Mi').asInteger()", "1610612736"),
      ("quantity('200M').compareTo(quantity('0.2G'))", "0"),
      ("quantity('50k').add(20).sub(quantity('100k')).sub(-50000) == quantity('20')", "true"),
      ("isQuantity('200K') || isQuantity('Ei') || isQuantity('1,3G')", "false"),
      ("quantity('9999999999999999999999999999999999999G').isInteger()", "false"),
      ("quantity('500m').asApproximateFloat()", "0.5d"),
      ("quantity('1e3').isGreaterThan(quantity('999'))", "true"),
      ("semver('1.2.3-rc.2').isLessThan(semver('1.2.3-rc.10'))", "true"),
      ("semver('v01.2', true).minor()", "2"),
      ("isSemver('01.2.3') || isSemver('1.2') || isSemver('v1.2.3')", "false"),
      ("format.dns1123Label().validate('my-name').hasValue()", "false"),
      ("format.named('dns1123Subdomain').value().validate('a..b').value().size()", "1"),
      ("format.named('email').hasValue()", "false"),
      ("format.uuid().validate('x')", "optional(['does not match the UUID format'])"),
      ("format.dns1035LabelPrefix().validate('a-') == optional.none()", "true"),
    ])
  func kubernetes(source: ByteString, expected: ByteString) { #expect(outcome(source) == expected) }
}
