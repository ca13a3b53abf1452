internal import KeelsonPrimitives

/// Expressions with most of the grammar and of the functions, and regular expressions.
enum ExpressionSeeds {
  static let all: [Bytes] = texts.map { Bytes($0.utf8) }

  private static let texts = [
    "has(self.a) && self.a.startsWith('b') ? items[0] + 2 * -3 % 4 : size(items) / 1",
    "items.all(x, x > 0 || x in [1, 2u, 3.5]) && !items.exists(i, v, i == v)",
    "{'a': [1, 2], ?'b': optional.of(self.?c.orValue(b'\\x00\\377'))}.map(k, k + r'\\d')",
    "cel.bind(t, timestamp('2024-02-29T12:00:00.5+01:00'), t - duration('1h30m') < t)",
    "'%s %.3f %x %e'.format([self, 2.5, 255, 1e-300]).split(' ', 2).join('-').lowerAscii()",
    "self.a.matches('^([a-z]|\\\\d){1,3}(?i:x)*?$') || self.a.findAll('[[:alpha:]^-]+').isSorted()",
    "cidr('10.0.0.0/8').containsIP(ip('::ffff:a00:1')) == isURL('https://[::1]:80/a%20b?c=d#e')",
    "quantity('1.5Gi').add(20).compareTo(quantity('1e3')) + semver('v1.2', true).minor()",
    "format.named(self.a).hasValue() && items.sortBy(x, -x).distinct().flatten(1).sum() != 0",
    "items.transformMap(i, v, i > 0, [v]).transformList(k, v, v.map(x, x, x * x)) // all",
    "^(?m)[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.\\p{L}\\x{41}\\Q.*\\E)*\\b$",
  ]
}
