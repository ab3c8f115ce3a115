#!/usr/bin/env bash
# Builds Samples/Docker/Dockerfile, and runs Tests/Scripts/install.sh with the resulting images. Needs root.
set -euo pipefail
# shellcheck source=Tests/Scripts/Platforms/buildah.sh
. "$(dirname "${BASH_SOURCE[0]}")/buildah.sh"

trap 'remove_images server counter' EXIT
for target in server counter; do build_image $target Samples/Docker/Dockerfile --target $target .; done
TERN_IMAGE_ROOTS=$images/roots bash Tests/Scripts/install.sh "$images/roots/server/usr/local/bin"
