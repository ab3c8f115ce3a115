// The files that a browser loads. They are part of the program, so that no folder can go missing after an installation.
#pragma once
#include <stddef.h>

typedef struct {
  const char *name;
  /// The media type.
  const char *type;
  const unsigned char *bytes;
  size_t size;
} TernPageFile;

/// Returns NULL after the last file.
const TernPageFile *tern_page_file(size_t index);
