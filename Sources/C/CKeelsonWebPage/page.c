#include "page.h"

// Embed the file directly. As a Swift array literal, it would add ten seconds to each build.
#pragma clang diagnostic ignored "-Wc23-extensions"
static const uint8_t page[] = {
#embed "../../../web/overview.html"
};

const uint8_t *keelson_page(size_t *length) {
  *length = sizeof page;
  return page;
}
