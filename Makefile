# Every target that a person or the CI needs. `make help` lists them.

SHELL       := /bin/bash
.SHELLFLAGS := -euo pipefail -c
.DEFAULT_GOAL := help
MAKEFLAGS   += --no-print-directory

GO    ?= go
COUNT ?= 6
BENCH ?= .
DEMO_ARGS ?=
RACE ?=

# Inlining nearly doubles the time to compile. It gains nothing in code that waits for the database or runs rarely.
# The edge, rating, the centre's core and the benchmarks keep it. Keep these lists short: go test compiles each pattern
# again for every import of every test program, which takes two seconds for each pattern.
NO_INLINING := meridian/central/office meridian/cmd github.com/xuri
INLINING    := meridian/cmd/meridian/bench
gcflags = $(foreach path,$(1),'-gcflags=$(path)/...=$(strip -dwarf=false $(2))')

# One set of flags for building, linting, testing and packaging, so that each package is compiled once:
# - a static program, without cgo, runs on any Linux;
# - with -trimpath, clones share the build cache;
# - leaving out debugging information and symbols, and collecting garbage late, speed up the compiler and the linker;
#   stack traces and profiles still name functions and lines;
# - a checkout that belongs to another user has no version to stamp, which must not stop a build.
export CGO_ENABLED := 0
export GOFLAGS := $(GOFLAGS) -trimpath -ldflags=-s '-toolexec=env GOGC=off GOMEMLIMIT=1GiB' \
	-gcflags=all=-dwarf=false $(call gcflags,$(NO_INLINING),-l) $(call gcflags,$(INLINING)) \
	-buildvcs=$(shell git rev-parse HEAD >/dev/null 2>&1 && echo true || echo false)

# The race detector has every program wait for a second before it ends, for reports of
# goroutines that are still at work. There are more than 70; a tenth of that is enough.
export GORACE := atexit_sleep_ms=100

GO_DIRS := $(wildcard *.go cmd central edge replication radius proto ops internal)

.PHONY: help setup postgresql build install uninstall deb release vuln demo test test-area test-deep test-cockroach test-upgrade test-release bench bench-peer sim soak chaos lint fmt generate docs texts screenshots proto clean

help: ## list the targets
	@awk -F ':.*## ' '/^[a-z-]+:.*## / {printf "  make %-16s %s\n", $$1, $$2}' $(MAKEFILE_LIST)

setup: ## install the browser and the outside programs that the deep tests need (root or sudo)
	@ops/setup.sh

postgresql: ## install PostgreSQL's programs if they are missing (root or sudo for that step only)
	@ops/setup.sh --runtime

build: ## build bin/meridian
	@GO="$(GO)" ops/build.sh

install: ## install the program, completion and manual, and PostgreSQL if missing (PREFIX=/usr/local, DESTDIR, POSTGRESQL=no)
	@GO="$(GO)" ops/package.sh install

uninstall: ## remove what make install copied; data stays (PREFIX, DESTDIR)
	@ops/package.sh uninstall

deb: ## build a Debian package with systemd units (DEB_DIR=bin, VERSION)
	@GO="$(GO)" ops/package.sh deb

release: ## build archives, packages, an image and checksums (RELEASE_DIR=bin/release, ARCHES="amd64 arm64", IMAGE_ARGS)
	@GO="$(GO)" ops/package.sh release

vuln: ## look for known vulnerabilities in the code that the program calls (VULNDB=URL)
	$(GO) run golang.org/x/vuln/cmd/govulncheck@v1.10.0 $(if $(VULNDB),-db '$(VULNDB)') ./cmd/meridian

demo: postgresql build ## run the whole system on this machine (DEMO_ARGS=--once ends by itself)
	bin/meridian demo $(DEMO_ARGS)

# Property tests try the same cases each time, as the simulator does; make soak tries others.
test test-area test-deep: export RAPID_SEED ?= 1

# Each test declares its suite: see go doc ./internal/testkit/testrun.
TESTRUN = ops/test-env.sh bin/testrun $(if $(RACE),-race)

test: postgresql build bin/testrun ## run the everyday suite (RACE=1 for the race detector); CI=true makes a skipped test a failure
	@exec $(TESTRUN) -suite everyday -required internal/testkit/testrun/required.txt

test-area: $(if $(DEEP),setup,postgresql) bin/testrun ## run the everyday tests of one area of the office (AREA=billing; DEEP=1 for its deep tests)
	@exec $(TESTRUN) -suite $(if $(DEEP),deep,everyday) -area '$(or $(AREA),?)'

test-deep: setup build bin/testrun ## run the tests that need a browser, outside programs, root or minutes (RACE=1)
	@exec $(TESTRUN) -suite deep -required internal/testkit/testrun/required.txt

.PHONY: bin/testrun
bin/testrun:
	@$(GO) build -o $@ ./internal/testkit/testrun

test-cockroach: ## run the central suite and the demo on the CockroachDB that COCKROACH_BINARY names
	@GO="$(GO)" ops/test-cockroach.sh

test-upgrade: setup ## upgrade the last release under traffic, and the stopped systems of every release (FROM=commit checks one)
	@GO="$(GO)" ops/test-env.sh ops/test-upgrade.sh $(FROM)

test-release: setup ## test with Patroni, PgBouncer, pppd, keepalived and Ansible, and install from the package and the image (root)
	@ops/setup-release.sh
	$(GO) test ./internal/testkit/acceptance -tags release -vet=off -count=1 -parallel 1 -timeout 90m -v -run '^TestRelease'

bench: setup build ## run every benchmark, ready for benchstat (COUNT=6 BENCH=regexp; with BENCH=. also whole processes)
	@packages=$$(grep -rl --include='*_test.go' -E '^func Benchmark' $(GO_DIRS) | xargs -r -n1 dirname | sort -u | sed 's|^|./|'); \
	if [[ -z "$$packages" ]]; then echo "bench: no package has a benchmark"; exit 0; fi; \
	$(GO) test -run '^$$' -bench '$(BENCH)' -benchmem -count $(COUNT) -timeout 60m $$packages; \
	if [[ '$(BENCH)' == . ]]; then \
		for name in rate radius centre region; do bin/meridian bench $$name --benchstat --runs $$(( $(COUNT) < 3 ? 3 : $(COUNT) )); done; \
	fi

bench-peer: build ## install Debian's FreeRADIUS and measure it beside a region (root)
	@ops/setup.sh --peer
	bin/meridian bench peer

lint: ## check formatting, vet, layering, compatibility and style
	@bad=$$(gofmt -l $(GO_DIRS)); if [[ -n "$$bad" ]]; then echo "not formatted, run make fmt:"; echo "$$bad"; exit 1; fi
	$(GO) vet ./...
	$(GO) mod tidy -diff
	$(GO) vet -tags upgrade,release,screenshots ./internal/testkit/acceptance
	$(GO) test -vet=off ./internal/testkit/archtest
	$(GO) test -vet=off ./internal/testkit/compat -run '^TestCompatibilityOfSource$$'
	ops/templ.sh --check
	ops/lint.sh

fmt: ## format all Go files
	gofmt -w $(GO_DIRS)

generate: ## regenerate *_templ.go from the pages' templates
	ops/templ.sh

docs: ## regenerate the pages in docs/reference from the code
	$(GO) test ./cmd/meridian -run TestReference -update
	$(GO) test -p 1 ./edge ./central -run MetricsAreDocumented -update
	$(GO) test ./central/office/platform/suite -run RoutesAreDocumented -update
	$(GO) test ./central/office/insight/suite -run ViewsAreDocumented -update
	$(GO) test ./internal/format/sheet -run "Reference|Schema" -rewrite

texts: ## add new texts to the catalogs in internal/web/lang/builtin, and remove unused ones
	$(GO) test ./internal/web -count=1 -run '^TestTranslations$$' -update

screenshots: setup ## take the manual's pictures from a new demo (or DEMO_URL), and draw its diagrams (root)
	command -v dot >/dev/null || { apt-get update && apt-get install -y graphviz; }
	for source in docs/images/*.dot; do dot -Tsvg "$$source" -o "$${source%.dot}.svg"; done
	WEBTEST_SCREENSHOTS="$(CURDIR)/docs/images" \
		$(GO) test ./internal/testkit/acceptance -tags screenshots -vet=off -count=1 -timeout 30m -run '^TestScreenshots'

proto: ## generate Go code from the .proto files
	proto/generate.sh

SEED  ?= 1
SEEDS ?= 2000
AFTER ?= 0

sim: ## replay one simulated run (SEED=n)
	$(GO) test ./internal/testkit/sim -count=1 -v -run '^TestSeed$$' -seed $(SEED)

soak: ## many simulated runs of each world, and for each mutation of the rules the first seed that finds it (SEEDS=2000, AFTER=n for others)
	$(GO) test ./internal/testkit/sim -count=1 -v -timeout 600m -run '^Test(Seeds|Epochs|Homes|Outages|Budgets|Calls|Transfers|OverrunBound|CentreRestores)$$' -seeds $(SEEDS) -after $(AFTER)
	$(GO) test ./internal/testkit/sim ./edge/fsm -count=1 -p 1 -timeout 600m -run 'ByAnyVersion|ExactOrSaysSo|TakeTurns|WhateverComes' -seeds $(SEEDS) -after $(AFTER)
	RAPID_CHECKS=$(SEEDS) $(GO) test -count=1 -p 1 -timeout 600m $$(grep -rl --include='*_test.go' pgregory.net/rapid $(GO_DIRS) | xargs -n1 dirname | sort -u | sed 's|^|./|')
	$(GO) test ./internal/testkit/moneytest -count=1 -v -timeout 600m -run '^TestRandomSequences$$' -days 365 -seeds $(SEEDS) -after $(AFTER)
	$(GO) test ./internal/testkit/moneytest -count=1 -v -timeout 600m -run '^TestPairs$$' -all-variants
	$(GO) test ./internal/testkit/moneytest -count=1 -timeout 600m -run '^TestLaws$$' -stories $(SEEDS) -after $(AFTER)
	$(GO) test ./internal/testkit/moneytest -count=1 -timeout 60m -run 'ForecastOfMany|APrepaidBranchKeeps' -accounts 1000 -branch-days 365
	$(GO) test ./internal/testkit/sim/mutation -count=1 -v -timeout 60m -search 500

MINUTES ?= 5
chaos: SEED := $(if $(filter command environment,$(firstword $(origin SEED))),$(SEED),0)
chaos: setup ## break real processes for MINUTES=5, then count (SEED=n replays a run; root)
	$(GO) test ./internal/testkit/chaos -count=1 -v -timeout $$(( $(MINUTES) * 2 + 20 ))m -run '^TestChaos$$' -seed $(SEED) -minutes $(MINUTES)

clean: ## remove what was built
	rm -rf bin
	find . -type f \( -name '*.test' -o -name '*.prof' \) -not -path './.git/*' -delete
