# Checks beyond gofmt, go vet and internal/testkit/archtest. `make lint` applies them to the
# files that were added after the first release (see ops/lint.sh).
version: "2"
run:
  timeout: 30m
issues:
  max-issues-per-linter: 0
  max-same-issues: 0
linters:
  default: none
  enable:
    - bodyclose
    - durationcheck
    - errcheck
    - errorlint
    - forbidigo
    - funlen
    - gosec
    - ineffassign
    - nilerr
    - noctx
    - rowserrcheck
    - sloglint
    - sqlclosecheck
    - staticcheck
    - unconvert
    - unparam
    - unused
  settings:
    forbidigo:
      forbid:
        - pattern: ^fmt\.Print.*$
          msg: packages log through an injected slog.Logger; only cmd prints
        - pattern: ^templ\.Join$
          msg: it panics on a part that is nil; use web.Group
    funlen:
      lines: 90
      statements: 60
    gosec:
      excludes:
        - G104 # errcheck does this
        - G115 # conversions are checked where the value comes from outside
        - G204 # the supervisor and the demo start programs by design
        - G304 # paths are given by the operator
    sloglint:
      attr-only: false
      static-msg: true
  exclusions:
    generated: lax
    rules:
      - path: _test\.go
        linters: [errcheck, forbidigo, funlen, gosec, noctx, unparam]
      - path: ^(cmd|internal/testkit/testrun)/
        linters: [forbidigo]
