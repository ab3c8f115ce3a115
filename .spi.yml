version: 1
builder:
  configs:
    # On Linux, where liblz4 is a system package.
    - platform: linux
      documentation_targets: [Tern, TernServices, TernHummingbird, TernConsole, TernJSON, TernSearch, TernTesting]
