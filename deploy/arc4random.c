// The functions of glibc 2.36 that the tarball's libraries call. With them, the tarball also runs on older systems.
#include <errno.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/random.h>

void arc4random_buf(void *buffer, size_t count) {
  char *rest = buffer;
  while (count > 0) {
    ssize_t filled = getrandom(rest, count, 0);
    if (filled < 0 && errno == EINTR) continue;
    // The caller cannot be told of a failure, and must not get predictable bytes.
    if (filled <= 0) abort();

    rest += filled;
    count -= (size_t)filled;
  }
}

uint32_t arc4random(void) {
  uint32_t number;
  arc4random_buf(&number, sizeof number);
  return number;
}
