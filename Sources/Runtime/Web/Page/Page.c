#include "CTernPage.h"

// Each file is read while this one is compiled, and SwiftPM compiles it again when one of them has changed.
#pragma clang diagnostic ignored "-Wc23-extensions"

static const unsigned char index_html[] = {
#embed "assets/index.html"
};
static const unsigned char api_js[] = {
#embed "assets/api.js"
};
static const unsigned char app_js[] = {
#embed "assets/app.js"
};
static const unsigned char bytes_js[] = {
#embed "assets/bytes.js"
};
static const unsigned char calls_js[] = {
#embed "assets/calls.js"
};
static const unsigned char chart_js[] = {
#embed "assets/chart.js"
};
static const unsigned char cluster_js[] = {
#embed "assets/cluster.js"
};
static const unsigned char console_js[] = {
#embed "assets/console.js"
};
static const unsigned char dialog_js[] = {
#embed "assets/dialog.js"
};
static const unsigned char document_js[] = {
#embed "assets/document.js"
};
static const unsigned char dom_js[] = {
#embed "assets/dom.js"
};
static const unsigned char format_js[] = {
#embed "assets/format.js"
};
static const unsigned char jobs_js[] = {
#embed "assets/jobs.js"
};
static const unsigned char keys_js[] = {
#embed "assets/keys.js"
};
static const unsigned char live_js[] = {
#embed "assets/live.js"
};
static const unsigned char overview_js[] = {
#embed "assets/overview.js"
};
static const unsigned char record_js[] = {
#embed "assets/record.js"
};
static const unsigned char records_js[] = {
#embed "assets/records.js"
};
static const unsigned char search_js[] = {
#embed "assets/search.js"
};
static const unsigned char slow_js[] = {
#embed "assets/slow.js"
};
static const unsigned char style_css[] = {
#embed "assets/style.css"
};
static const unsigned char syntax_js[] = {
#embed "assets/syntax.js"
};
static const unsigned char tern_svg[] = {
#embed "assets/tern.svg"
};
static const unsigned char text_js[] = {
#embed "assets/text.js"
};
static const unsigned char tree_js[] = {
#embed "assets/tree.js"
};
static const unsigned char value_js[] = {
#embed "assets/value.js"
};

#define JS "text/javascript; charset=utf-8"

static const TernPageFile files[] = {
  {"index.html", "text/html; charset=utf-8", index_html, sizeof index_html},
  {"assets/api.js", JS, api_js, sizeof api_js},
  {"assets/app.js", JS, app_js, sizeof app_js},
  {"assets/bytes.js", JS, bytes_js, sizeof bytes_js},
  {"assets/calls.js", JS, calls_js, sizeof calls_js},
  {"assets/chart.js", JS, chart_js, sizeof chart_js},
  {"assets/cluster.js", JS, cluster_js, sizeof cluster_js},
  {"assets/console.js", JS, console_js, sizeof console_js},
  {"assets/dialog.js", JS, dialog_js, sizeof dialog_js},
  {"assets/document.js", JS, document_js, sizeof document_js},
  {"assets/dom.js", JS, dom_js, sizeof dom_js},
  {"assets/format.js", JS, format_js, sizeof format_js},
  {"assets/jobs.js", JS, jobs_js, sizeof jobs_js},
  {"assets/keys.js", JS, keys_js, sizeof keys_js},
  {"assets/live.js", JS, live_js, sizeof live_js},
  {"assets/overview.js", JS, overview_js, sizeof overview_js},
  {"assets/record.js", JS, record_js, sizeof record_js},
  {"assets/records.js", JS, records_js, sizeof records_js},
  {"assets/search.js", JS, search_js, sizeof search_js},
  {"assets/slow.js", JS, slow_js, sizeof slow_js},
  {"assets/style.css", "text/css; charset=utf-8", style_css, sizeof style_css},
  {"assets/syntax.js", JS, syntax_js, sizeof syntax_js},
  {"assets/tern.svg", "image/svg+xml", tern_svg, sizeof tern_svg},
  {"assets/text.js", JS, text_js, sizeof text_js},
  {"assets/tree.js", JS, tree_js, sizeof tree_js},
  {"assets/value.js", JS, value_js, sizeof value_js},
};

const TernPageFile *tern_page_file(size_t index) { return index < sizeof files / sizeof files[0] ? &files[index] : NULL; }
