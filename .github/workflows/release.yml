# A tag with the version becomes a release: the Debian package, and the images of the server and of the client that counts.
# Nothing is published unless the tests pass.
name: Release
on:
  push:
    tags: ["[0-9]+.[0-9]+.[0-9]+"]

permissions:
  contents: write
  packages: write

jobs:
  release:
    runs-on: ubuntu-24.04
    env:
      DOCKERFILE: Samples/Docker/Dockerfile
      VERSION: ${{ github.ref_name }}
    steps:
      - uses: actions/checkout@v4
      - name: The tag is the version of the source
        run: grep -qF "\"$VERSION\"" Sources/Runtime/Node/TernVersion.swift
      - name: Build
        run: |
          docker build -t server -f "$DOCKERFILE" .
          docker build -t counter --target counter -f "$DOCKERFILE" .
          docker build --target package --output package -f "$DOCKERFILE" .
      - name: Test the server that was built
        run: |
          docker build -t build --target build -f "$DOCKERFILE" .
          docker run --rm --privileged -v "$PWD:/checkout:ro" build bash -euc '
            cp .build/plain/release/tern-server /tmp/released
            cp -rn /checkout/. .
            TERN_SERVER=/tmp/released Tests/run.sh --all'
      - name: Try the image and the package
        run: |
          docker run -d --name server server
          timeout 60 sh -c 'until docker exec server redis-cli ping | grep -qx PONG; do sleep 1; done'
          sudo apt-get update && sudo apt-get install -y ./package/*.deb
          tern-demo
      - name: Push the images
        env:
          TOKEN: ${{ github.token }}
        run: |
          image=ghcr.io/$(echo "$GITHUB_REPOSITORY" | tr '[:upper:]' '[:lower:]')
          echo "$TOKEN" | docker login ghcr.io -u "$GITHUB_ACTOR" --password-stdin
          docker tag server "$image:$VERSION"
          docker tag counter "$image:$VERSION-counter"
          docker push "$image:$VERSION"
          docker push "$image:$VERSION-counter"
      - name: Create the release
        env:
          GH_TOKEN: ${{ github.token }}
        run: gh release create "$VERSION" package/*.deb --title "Tern $VERSION" --generate-notes
