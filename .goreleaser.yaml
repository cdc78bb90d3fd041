# Builds the downloads into dist/: goreleaser release --snapshot --clean
version: 2
project_name: conclave

before:
  hooks:
    # The manual includes Go files. The underscore hides them from ./...
    - go run -ldflags=-X=conclave/util/text/version.Name={{ .Version }} ./internal/release build/_extras
    - go run -ldflags=-X=conclave/util/text/version.Name={{ .Version }} ./internal/web/build -o build/site

builds:
  - env: [CGO_ENABLED=0]
    goos: [linux, darwin, windows]
    goarch: [amd64, arm64]
    flags: [-trimpath]
    ldflags: ["-s -w -X=conclave/util/text/version.Name={{ .Version }}"]
    mod_timestamp: "{{ .CommitTimestamp }}"

archives:
  - id: program
    wrap_in_directory: true
    format_overrides:
      - goos: windows
        formats: [zip]
    files:
      - src: build/_extras
        dst: .
  - id: site
    meta: true
    name_template: "{{ .ProjectName }}_{{ .Version }}_site"
    formats: [zip]
    wrap_in_directory: true
    files:
      - src: build/site/*
        strip_parent: true

checksum:
  name_template: checksums.txt

# GoReleaser only builds, and needs no address or token. .github/workflows/release.yml publishes.
release:
  disable: true
changelog:
  disable: true
