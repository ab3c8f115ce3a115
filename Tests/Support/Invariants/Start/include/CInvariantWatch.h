#pragma once

/// Defined in InvariantWatch.swift.
void tern_watch_invariants(void);
