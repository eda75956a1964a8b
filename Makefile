# Overtime. `make help` lists what there is. A build needs Go and make; gcc is for the race detector, Node for the
# TypeScript tests and for generating the wire code, Chromium and Firefox for the browser tests.

.DEFAULT_GOAL := help
.PHONY: help build bundle run ranked thousand rules test test-long test-go test-web new acme helm helm-install race fuzz lint vuln cross determinism api generate check-generated check-bundle browser journey engines browser-firefox browser-outage picture bench benchmarks loss demo soak sim clean ci

VERSION  ?= $(shell git describe --tags --always --dirty 2>/dev/null || echo dev)
RUNS     ?= 50
SIEGES   ?= 6
MINUTES  ?= 10
SEED     ?= 1
SEEDS    ?= 1000
JOBS     ?= 2
FUZZTIME ?= 6s
BOTS     ?= 6
FAULT    ?= kill
BROWSER  ?= chromium
RULES    := ./game/arena ./game/tag
GODIRS   := cmd game netcode schema cluster bots .ci/acme .ci/bundle .ci/cross .ci/helm
PURE     := arena|tag|cards|predict|past|guard|matchmaker|place|lobby|modelcheck|delta|pace|interest|fixedcode
LONG     := SimTickets|SimTicketsKept|SimTicketsLinearizable|SimSplit|SimLongFaults|StopLosesNothing|DeploysKeepTheLobby|LobbyAfterLostHosts|RosterByChanges|NearIsCheap|NearestFirst|ReconnectsCostOthersLittle
CI_STEPS := lint vuln api cross check-generated check-bundle test test-long new acme helm race fuzz determinism browser journey engines

# List the targets
help:
	@awk '/^# /{c=substr($$0,3)} /^[a-z][a-z-]*:/{if(c!="")printf "make %-16s %s\n",substr($$1,1,length($$1)-1),c} !/^# /{c=""}' Makefile

# Build bin/overtime, the one binary (needs Go only)
build:
	go build -trimpath -tags "$(TAGS)" -ldflags "-X main.built=$(VERSION) -X 'main.checkout=$(CURDIR)'" -o bin/overtime ./cmd/overtime

# Make the pages and the client as they are served from their sources (needs Node)
bundle:
	.ci/web build
	go run -C .ci ./bundle

# Check that the committed page and client are what bundle makes
check-bundle:
	.ci/web build
	go run -C .ci ./bundle --check

# Build, then serve on http://127.0.0.1:8080 with bots playing already (BOTS=6); the rules for browsers follow in the background
run: TAGS = nostore
run: build
	@{ sleep 3; exec nice bin/overtime page $(RULES) >/dev/null; } & exec bin/overtime serve --bots $(BOTS)

# Serve the arena with rooms, a ranked queue and a leaderboard on http://127.0.0.1:8080; its data is in bin/data
ranked: rules
	bin/overtime serve --bots $(BOTS) --data bin/data --players game/arena/ranked/players.json --queues game/arena/ranked/queues.json

# Build the rules for browsers, which then play them ahead of the server
rules: build
	bin/overtime page $(RULES)

# Serve one match of a thousand on http://127.0.0.1:8080: BOTS (900) of them play, the browser's player is in the middle of it
thousand: BOTS = 900
thousand: build
	bin/overtime serve --seats 1000 --bots $(BOTS) --player-rate 1000

# Run the quick tests: Go, and TypeScript where Node is installed
test: test-go test-web

# Run the quick Go tests; many of those that may run beside others wait for a cluster
test-go:
	.ci/gotest -short -parallel 8 -timeout 10m

# Run all Go tests, with the long ones: simulations, model checks, load tests and clusters of processes
test-long:
	.ci/gotest -parallel 8 -timeout 20m
	go test -C .ci -count=1 ./bench

# Type-check the TypeScript client and run its unit tests
test-web:
	@if command -v node >/dev/null || [ -n "$$CI" ]; then .ci/web test; else echo 'no Node: the TypeScript tests are left out'; fi

# Check that what overtime new writes plays, with this commit as a downloaded module, and that overtime dev keeps players
new:
	OVERTIME_TEST_NEW=1 go test ./cmd/overtime -run '^Test(NewGames|NewLayout|DevKeepsPlayers)$$' -count=1 -timeout 20m

# Check the C# and Godot clients, and run the conformance suite on all four clients (needs Node, .NET 8 and Godot 4)
engines:
	.ci/engines

# Obtain and renew a certificate with --domain from Pebble, a test CA on loopback
acme:
	go test -C .ci -count=1 ./acme

# Lint the Helm chart and run nodes with what it renders; installs Helm if there is none
helm:
	.ci/helm/tools lint
	PATH="$$PATH:$(CURDIR)/bin/kubernetes/bin" go test -C .ci -count=1 ./helm

# Install and upgrade the chart on a Kubernetes API server on loopback (from conda-forge; needs micromamba)
helm-install:
	.ci/helm/tools install
	PATH="$$PATH:$(CURDIR)/bin/kubernetes/bin" go test -C .ci -count=1 -v ./helm -run TestInstall -install

# Run the Go tests under the race detector (needs gcc), but for packages without a goroutine, and the longest simulations unless LONG= is given
race:
	PACKAGES="./cluster ./netcode ./cmd/overtime $$(go list ./... | grep -Ev '/($(PURE))$$' | xargs)" CGO_ENABLED=1 RACE_PROCS=1 .ci/gotest -race -parallel 2 -skip '^Test($(LONG))$$' -timeout 20m

# Run every fuzz target for FUZZTIME (6s)
fuzz:
	.ci/fuzz $(FUZZTIME)

# Check formatting, then run vet, the pinned staticcheck and, for TypeScript, oxlint (needs Node)
lint: .ci/node_modules/.package-lock.json
	@bad=$$(find $(GODIRS) -name node_modules -prune -o -name '*.go' -print0 | xargs -0 gofmt -l) && \
	if [ -n "$$bad" ]; then echo "not formatted by gofmt:"; echo "$$bad"; exit 1; fi
	go vet ./...
	go vet -C .ci ./...
	go build -C .ci -o ../bin/staticcheck honnef.co/go/tools/cmd/staticcheck
	bin/staticcheck ./...
	cd .ci && ../bin/staticcheck ./...
	git ls-files '*.ts' '*.tsx' '*.mjs' ':!*/dist/*' ':!schema/ts' ':!.ci/api/released' | \
		xargs .ci/node_modules/.bin/oxlint --config .ci/oxlint.json
	go test -C .ci -count=1 ./pages

# Look for known vulnerabilities in what we build from, where their database is reached
vuln:
	.ci/vuln

# Check that everything type-checks for macOS and Windows too
cross:
	go run -C .ci ./cross

# Compare the arena's state hashes between builds for old and new processors
determinism:
	.ci/determinism

# Check that what was released stays: Go API, flags, routes, fields, metrics, messages, TypeScript exports (needs Node)
api: build .ci/node_modules/.package-lock.json
	go build -C .ci -o ../bin/apidiff golang.org/x/exp/cmd/apidiff
	.ci/web build
	go test -C .ci ./api
	go run -C .ci ./api

# Generate the wire code of schema/protocol.fbs for Go and TypeScript (needs Node)
generate: .ci/node_modules/.package-lock.json
	cd .ci && node generate.mjs

# Check that the committed wire code is what generate makes, and that old clients still understand it
check-generated: .ci/node_modules/.package-lock.json
	cd .ci && node generate.mjs --check

.ci/node_modules/.package-lock.json: .ci/package.json .ci/package-lock.json
	cd .ci && npm ci && touch node_modules/.package-lock.json

# Play the page in headless Chromium against a real server, and see that other WebSocket clients decode the same
browser: rules
	.ci/web test:browser

# Follow the tutorial from an empty folder to three nodes, kill the owner of a match, and finish it in Chromium
journey: build
	.ci/web test:journey

# Play for two minutes in headless Chromium (BROWSER=firefox) while the page is loaded anew, the network breaks and a node dies
browser-outage: build
	OVERTIME_BROWSER=$(BROWSER) .ci/web test:outage

# Play the page in headless Firefox (firefox-esr, or FIREFOX=PATH), as make browser does in Chromium; not part of make ci
browser-firefox: build
	.ci/web test:firefox

# Take the pictures of the page and of the console anew, with what the browser tests play with
picture: build
	.ci/web picture

# Run all Go benchmarks with their allocations
bench:
	go test -run '^$$' -bench . -benchmem ./...

# Measure everything and fill bots/BENCHMARKS.md (Linux, about 12 minutes); ROWS= selects rows, BASE=COMMIT compares
benchmarks:
	go run -C .ci ./bench -rows "$(ROWS)" -base "$(BASE)" $(if $(LOSS),-loss) \
		$(ROUNDS:%=-rounds %) $(WARMUP:%=-warmup %) $(WINDOW:%=-window %)

# Measure play under real packet loss between network namespaces (Linux, as root; about three minutes)
loss:
	.ci/loss/run

# Three nodes, bots, and one node killed: every match goes on (FAULT=kill, stop or cut); FAULT=restart: one durable node
demo: build
	@bin/overtime demo --fault $(FAULT)

# As root, with nftables, networks are cut apart too. CELLS="kill owner;" does one kind of fault only.
# Break real clusters in every way RUNS (50) times, SIEGES (6) of them at once, then at random for MINUTES (10); under an hour
soak:
	SOAK_RUNS=$(RUNS) SOAK_MINUTES=$(MINUTES) SOAK_CELLS="$(CELLS)" go test -run '^TestSoak' -count=1 -timeout 0 -parallel $(SIEGES) -v ./cmd/overtime

# Each small simulation takes every seed, each of those of tickets one of 3, that of 20 nodes and 200 matches one of 50; JOBS (2) share the seeds. Each has one core: a simulation in virtual time
# wakes goroutines one after the other, and passing them between cores takes more than half of the time.
# Simulate whole nodes in virtual time, SEEDS=1000 of them from SEED=1 on; a failing one prints its schedule
sim:
	go test ./cluster/internal/routing -run '^TestSim' -simnodes 100
	go test -c -o bin/sim.test ./cluster
	cd cluster && for job in $$(seq 0 $$(( $(JOBS) - 1 ))); do \
		GOMAXPROCS=1 GOGC=400 ../bin/sim.test -test.run '^TestSim' -test.timeout 0 -simlogs ../bin -simseed $$(( $(SEED) + job * $(SEEDS) / $(JOBS) )) -simseeds $$(( $(SEEDS) / $(JOBS) )) & jobs="$$jobs $$!"; \
	done; failed=0; for job in $$jobs; do wait $$job || failed=1; done; exit $$failed

# Remove what builds and tests have made
clean:
	rm -rf bin .ci/node_modules netcode/web/node_modules netcode/web/build

# With -trimpath, as build and new have it, all steps share what they compile; without debugging symbols that takes less time.
# Check everything that a change must pass, as .ci/run does
ci:
	@export GOFLAGS="$$(go env GOFLAGS) -trimpath -gcflags=all=-dwarf=false"; \
	for step in $(CI_STEPS); do \
		echo; echo "=== make $$step"; begin=$$(date +%s); \
		$(MAKE) --no-print-directory $$step || { echo "=== make $$step FAILED"; exit 1; }; \
		echo "=== make $$step: $$(( $$(date +%s) - begin )) s"; \
	done
