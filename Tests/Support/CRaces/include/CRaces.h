#pragma once
#include <stdbool.h>

/// Whether this is a build for ThreadSanitizer.
bool tern_detects_races(void);
