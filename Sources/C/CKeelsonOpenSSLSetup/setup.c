#include <openssl/crypto.h>

// By default, libcrypto frees its locks and tables in an exit handler. Event loops still run then, and one that is
// examining a certificate would crash the exiting program. Only the first call into libcrypto can turn the handler off.
__attribute__((constructor)) static void disable_exit_handler(void) {
  OPENSSL_init_crypto(OPENSSL_INIT_NO_ATEXIT, NULL);
}
