#include "console.h"

#include <string.h>

#pragma clang diagnostic ignored "-Wc23-extensions"

static const uint8_t index_html[] = {
#embed "../../../web/console/index.html"
};
static const uint8_t style_css[] = {
#embed "../../../web/console/style.css"
};
static const uint8_t icon_svg[] = {
#embed "../../../web/console/icon.svg"
};
static const uint8_t main_js[] = {
#embed "../../../web/console/main.js"
};
static const uint8_t api_js[] = {
#embed "../../../web/console/api.js"
};
static const uint8_t dom_js[] = {
#embed "../../../web/console/dom.js"
};
static const uint8_t changes_js[] = {
#embed "../../../web/console/changes.js"
};
static const uint8_t objects_js[] = {
#embed "../../../web/console/objects.js"
};
static const uint8_t access_js[] = {
#embed "../../../web/console/access.js"
};
static const uint8_t health_js[] = {
#embed "../../../web/console/health.js"
};
static const uint8_t diff_js[] = {
#embed "../../../web/console/diff.js"
};
static const uint8_t namespaces_js[] = {
#embed "../../../web/console/namespaces.js"
};
static const uint8_t sets_js[] = {
#embed "../../../web/console/sets.js"
};
static const uint8_t storage_js[] = {
#embed "../../../web/console/storage.js"
};
static const uint8_t keys_js[] = {
#embed "../../../web/console/keys.js"
};

static const struct {
  const char *name;
  const uint8_t *bytes;
  size_t length;
} files[] = {
    {"index.html", index_html, sizeof index_html},
    {"style.css", style_css, sizeof style_css},
    {"icon.svg", icon_svg, sizeof icon_svg},
    {"main.js", main_js, sizeof main_js},
    {"api.js", api_js, sizeof api_js},
    {"dom.js", dom_js, sizeof dom_js},
    {"changes.js", changes_js, sizeof changes_js},
    {"objects.js", objects_js, sizeof objects_js},
    {"access.js", access_js, sizeof access_js},
    {"health.js", health_js, sizeof health_js},
    {"diff.js", diff_js, sizeof diff_js},
    {"namespaces.js", namespaces_js, sizeof namespaces_js},
    {"sets.js", sets_js, sizeof sets_js},
    {"storage.js", storage_js, sizeof storage_js},
    {"keys.js", keys_js, sizeof keys_js},
};

const uint8_t *keelson_console_file(const char *name, size_t *length) {
  for (size_t index = 0; index < sizeof files / sizeof *files; index++) {
    if (strcmp(name, files[index].name) != 0) continue;
    *length = files[index].length;
    return files[index].bytes;
  }
  return NULL;
}
