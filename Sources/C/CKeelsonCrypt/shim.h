#pragma once
#include <crypt.h>
#include <stdlib.h>
#include <string.h>

/// Writes the bcrypt setting for a cost and 16 random bytes to `setting`, as 29 characters and a NUL. Returns whether
/// the library supports bcrypt and the cost is valid.
static inline int keelson_bcrypt_setting(
    unsigned long cost, const char random[16], char setting[CRYPT_GENSALT_OUTPUT_SIZE]) {
  return crypt_gensalt_rn("$2b$", cost, random, 16, setting, CRYPT_GENSALT_OUTPUT_SIZE) != NULL;
}

/// Writes the hash of a NUL-terminated phrase to `hash`, as 60 characters and a NUL, and wipes the working memory.
/// Returns whether the setting is valid.
static inline int keelson_bcrypt(const char *phrase, const char *setting, char hash[64]) {
  struct crypt_data *data = (struct crypt_data *)calloc(1, sizeof *data);
  if (data == NULL) return 0;
  const char *result = crypt_rn(phrase, setting, data, sizeof *data);
  int fits = result != NULL && strlen(result) < 64;
  if (fits) strcpy(hash, result);
  explicit_bzero(data, sizeof *data);
  free(data);
  return fits;
}
