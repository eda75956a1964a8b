# `make help` lists the targets. A build needs only Go and make. The race detector needs gcc, the TypeScript tests and
# the code generator need Node.js, and the browser tests need Chromium or Firefox.

.DEFAULT_GOAL := help
.PHONY: help build bundle run ranked thousand rules script-module npm test-npm test test-long test-sim test-repeat test-crashes test-rest test-tools test-go test-store test-web test-script new acme helm helm-install race race-sim race-rest race-alone failover fuzz lint vuln newest cross determinism api record-release generate check-generated check-bundle site site-preview browser journey engines engines-bench browser-firefox browser-outage picture bench benchmarks launch-curve loss demo soak sim clean check-tools ci ci-full ci-release bin/cached bin/watchdog

VERSION  ?= $(shell git describe --tags --always --dirty 2>/dev/null || echo dev)
RUNS     ?= 50
SIEGES   ?= 6
MINUTES  ?= 10
SEED     ?= 1
SEEDS    ?= 200
RUN      ?= .
FUZZTIME ?= 6s
BOTS     ?= 6
FAULT    ?= kill
BROWSER  ?= chromium
MODULE   := github.com/overtime-server/overtime
RULES    := ./game/arena ./game/tag
GODIRS   := cmd game netcode schema cluster bots .ci/acme .ci/bundle .ci/cross .ci/helm .ci/statements .ci/watchdog
PURE     := game|behavior|codec|contest|pending|structs|dungeon|shooter|level|arena|tag|cards|predict|past|guard|matchmaker|place|lobby|modelcheck|delta|pace|interest|fixedcode
LONG     := NoAbsencePaysOrPunishesOthers|SimEvening|SimPlayers|SimTickets|SimTicketsKept|SimTicketsLinearizable|SimSplit|SimLongFaults|SimGoldThroughFaults|SimGoldCatchesBrokenVariants|SimWorldSleepsThroughDaysAndVersions|SimStopLosesNothing|SimDeploysKeepTheLobby|SimLobbyAfterLostHosts|SimCrashAtEveryMessage|Sim.*AreCollected|RosterByChanges|KeptRowsEqualWrittenRows|NearIsCheap|NearestFirst|ReconnectsCostOthersLittle

SCRIPT_TOOLS := game/script/node_modules/.package-lock.json

# Under the race detector, these tests of package cluster have more nodes or matches than a share of one core can run.
ALONE := UpgradeOfManyNodes|OverloadedClusterRecovers

# The packages whose tests match a regular expression. With -short, property tests run only a part of their checks.
packages-with = $(sort $(patsubst %/,./%,$(dir $(shell grep -rl --include='*_test.go' --exclude-dir=node_modules \
	--exclude-dir=testdata '$(1)' $(filter-out .ci/%,$(GODIRS))))))
LONG_PACKAGES = $(filter-out %/sim,$(call packages-with,testing\.Short\|pgregory.net/rapid))
SIM_PACKAGES  = $(call packages-with,^func TestSim[A-Z])
NODE_SIMS     = $(filter %/sim,$(SIM_PACKAGES))
LONG_SIMS     = $(NODE_SIMS) $(filter $(LONG_PACKAGES),$(SIM_PACKAGES))
FUZZ_PACKAGES = $(call packages-with,^func Fuzz)
TEST_PACKAGES = $(filter-out %/sim,$(patsubst $(MODULE)/%,./%,$(shell go list -e -find \
	-f '{{if or .TestGoFiles .XTestGoFiles}}{{.ImportPath}}{{end}}' ./...)))
RACE_PACKAGES = $(filter-out $(addprefix %/,$(subst |, ,$(PURE))),$(TEST_PACKAGES))

# The tests of these packages link SQLite, which is half of all the code that tests compile.
STORE_PACKAGES = $(patsubst $(MODULE)/%.test,./%,$(filter %.test,$(shell go list -e -test \
	-f '{{range .Deps}}{{if eq . "modernc.org/sqlite"}}{{$$.ImportPath}}{{end}}{{end}}' $(TEST_PACKAGES))))

# All other targets have Go's default flags, and so share the build cache with go install, go test and overtime dev.
# These compile Overtime in many temporary folders, which -trimpath lets share it. Without debug information, Go
# compiles an eighth faster.
ci ci-full ci-release: export GOFLAGS := $(shell go env GOFLAGS) -trimpath -gcflags=all=-dwarf=false
ci ci-full ci-release: export CGO_ENABLED ?= 0

# With this flag, go test ends a test that hangs. .ci/gotest and .ci/sim have it built in.
WATCHED := -exec "'$(CURDIR)/bin/watchdog'"
test-tools new acme helm helm-install lint api: bin/watchdog

# These searches have hundreds of runs in one subtest.
sim test-crashes: export HANG_AFTER ?= 30m

# List the targets
help:
	@awk '/^# /{c=substr($$0,3)} /^[a-z][a-z-]*:[^=]*$$/{if(c!="")printf "make %-16s %s\n",substr($$1,1,length($$1)-1),c} !/^# |: .*=/{c=""}' Makefile

# With fewer garbage collections, the compiler takes a tenth less time.
# Build bin/overtime (needs only Go)
build:
	@echo 'Compiling Overtime. The first time, this takes 1 to 3 minutes on two cores; later, a few seconds.'
	@GOGC=$${GOGC:-1500} GOMEMLIMIT=$${GOMEMLIMIT:-1GiB} go build -tags "$(TAGS)" \
		-ldflags "-X main.built=$(VERSION) -X 'main.checkout=$(CURDIR)'" -o bin/overtime ./cmd/overtime

# Bundle the web client and the admin console from their sources (needs Node.js)
bundle:
	.ci/web build
	go run -C .ci ./bundle

# Check that the committed bundles are up to date
check-bundle:
	.ci/web build
	go run -C .ci ./bundle --check

# The prediction modules are compiled in the background.
# Build and serve the example games on http://127.0.0.1:8080, with BOTS (6) bots playing
run: TAGS = nostore
run: build
	@{ sleep 3; exec nice bin/overtime page $(RULES) >/dev/null; } & exec bin/overtime serve --bots $(BOTS)

# Serve the arena with rooms, a ranked queue and a leaderboard; its data is in bin/data
ranked: rules
	bin/overtime serve --bots $(BOTS) --data bin/data --players game/arena/ranked/players.json --queues game/arena/ranked/queues.json

# Compile the example games' WebAssembly modules for client-side prediction
rules: build
	bin/overtime page $(RULES)

# Build the modules that all games in TypeScript share into bin: for prediction, and for local matches
script-module:
	GOOS=wasip1 GOARCH=wasm CGO_ENABLED=0 go build -buildmode=c-shared -buildvcs=false -trimpath -ldflags '-s -w' \
		-o bin/overtime-predict.wasm ./game/script/internal/predictor
	GOOS=js GOARCH=wasm CGO_ENABLED=0 go build -buildvcs=false -trimpath -ldflags '-s -w' \
		-o bin/overtime-local.wasm ./game/script/internal/localhost
	cat "$$(go env GOROOT)/lib/wasm/wasm_exec.js" >bin/overtime-local-exec.js

# PLATFORMS is all, or a list such as linux-x64,darwin-arm64. Each further one compiles for minutes.
# GAME=FOLDER replaces the copies of a game in TypeScript instead.
# Pack the npm packages into bin/npm, with the program for this machine or for PLATFORMS (needs only Go)
npm:
	$(if $(GAME),,rm -rf bin/npm)
	go run ./cmd/overtime/internal/npm/pack -version "$(VERSION)" -platforms "$(PLATFORMS)" \
		$(if $(GAME),-copies "$(GAME)/third_party")

# Serve one match with 1,000 seats, in which BOTS (900) bots play
thousand: BOTS = 900
thousand: build
	bin/overtime serve --seats 1000 --bots $(BOTS)

# Run the quick Go tests, and the TypeScript tests if Node.js is installed
test: test-go test-web
	@printf '%s\n' 'These were the quick tests. Not run:' \
		'  make test-store   the packages that link SQLite, among them cluster and cmd/overtime' \
		'  make test-script  game logic in TypeScript, unless its tools were installed' \
		'  make test-long    simulations, load tests and clusters of processes' \
		'  make ci-full      all of these, and the browser, Godot and C# clients'

# Run the quick Go tests of the packages that do not link SQLite, or of PACKAGES
test-go:
	@PACKAGES="$(or $(PACKAGES),$(filter-out $(STORE_PACKAGES),$(TEST_PACKAGES)))" \
		.ci/gotest -short -p 3 -parallel 8 -timeout 10m

# Run the quick Go tests of the packages that link SQLite, among them cluster and cmd/overtime
test-store:
	@$(MAKE) --no-print-directory test-go PACKAGES="$(STORE_PACKAGES)"

# Run all tests of the packages that have long ones: simulations, model checks, load tests and clusters of processes
test-long: test-tools test-sim test-rest

# The simulations of whole nodes run on the patched runtime, so that a failure repeats.
# Run the part of make test-long that needs no real time: the folders named sim, and the other tests named TestSim...
test-sim: SELECTED = $(or $(PACKAGES),$(LONG_SIMS))
test-sim:
	$(if $(filter %/sim,$(SELECTED)),.ci/sim -shuffle=on $(filter %/sim,$(SELECTED)))
	$(if $(filter-out %/sim,$(SELECTED)),PACKAGES="$(filter-out %/sim,$(SELECTED))" \
		.ci/gotest -timeout 80m -run '^TestSim[A-Z]')

# Run a sample of the simulations, or those that match RUN, twice with SEEDS (3) seeds, and compare their traces
test-repeat: SEEDS = 3
test-repeat: RUN = ^TestSim(Chaos|DurableRestarts|GoldInPeace|GrantsOnOneNode|CallsThroughFaults|CreateOnce)$$
test-repeat:
	.ci/repeat $(or $(PACKAGES),$(NODE_SIMS)) -run '$(RUN)' -simseed $(SEED) -simseeds $(SEEDS)

# Kill each node at every message of a start, a drain and a migration; make test-sim tries a sample of the messages
test-crashes:
	.ci/sim ./cluster/internal/matches/failover/sim -run '^TestSimCrashAtEveryMessage$$' -crashevery 1

# Run the part of make test-long that needs real time
test-rest:
	PACKAGES="$(or $(PACKAGES),$(LONG_PACKAGES))" .ci/gotest -p 3 -parallel 8 -skip '^TestSim[A-Z]' -timeout 20m

# Test the programs behind make benchmarks and make ci
test-tools:
	go test -C .ci $(WATCHED) -count=1 $(SHORT) ./bench ./cached ./repeatable ./statements ./watchdog

# Type-check the TypeScript client and run its unit tests
test-web:
	@if command -v node >/dev/null || [ -n "$$CI" ]; then .ci/web test; else echo 'Skipping the TypeScript tests: Node.js is not installed'; fi

# Test game logic in TypeScript; without these tools, its tests skip themselves (needs Node.js)
test-script: $(SCRIPT_TOOLS)
	@$(MAKE) --no-print-directory test-go \
		PACKAGES='./game/script/... ./cmd/overtime/internal/scripted ./cmd/overtime/internal/scripttest'
	go test $(WATCHED) $(SHORT) ./cmd/overtime -run '^TestScript'

$(SCRIPT_TOOLS): game/script/package.json game/script/package-lock.json
	cd game/script && npm ci --ignore-scripts && touch node_modules/.package-lock.json

# Check that every template of overtime new builds and runs, and that overtime dev keeps players
new:
	OVERTIME_TEST_NEW=1 go test $(WATCHED) $(SHORT) ./cmd/overtime -count=1 -timeout 20m \
		-run '^Test(New(Games|Layout|InTypeScriptFromARelease)|Dev(KeepsPlayers|ReportsMistakes|RunsCalls|PlaysTheReadme))$$'

# Install the npm packages with npm, pnpm, Yarn and Bun where there is no Go, and play in Chromium
test-npm: build npm .ci/managers/node_modules/.package-lock.json
	.ci/web test:npm

.ci/managers/node_modules/.package-lock.json: .ci/managers/package.json .ci/managers/package-lock.json
	cd .ci/managers && npm ci --ignore-scripts && touch node_modules/.package-lock.json

# Test the C# and Godot clients, and the conformance of all four (needs Node.js, .NET 8 and Godot 4)
engines:
	.ci/engines

# Measure the time per frame of the C# and Godot clients in small and large matches (needs .NET 8 and Godot 4)
engines-bench:
	.ci/engines bench

# Obtain and renew a certificate with --domain from Pebble, a test CA on loopback
acme:
	go test -C .ci $(WATCHED) -count=1 ./acme

# Lint the Helm chart and run nodes with its manifests; installs Helm if it is missing
helm:
	.ci/helm/tools lint
	PATH="$$PATH:$(CURDIR)/bin/kubernetes/bin" go test -C .ci $(WATCHED) -count=1 ./helm

# Install, upgrade and roll back the chart on a Kubernetes API server on loopback (from conda-forge; needs micromamba)
helm-install:
	.ci/helm/tools install
	PATH="$$PATH:$(CURDIR)/bin/kubernetes/bin:$(CURDIR)/bin/kubernetes-helms" \
		go test -C .ci $(WATCHED) -count=1 -v ./helm -run TestInstall -install

# Run the Go tests with the race detector (needs gcc); SHORT=-short runs the quick ones, LONG= also the longest
race: race-sim race-rest race-alone

# Packages without goroutines (PURE) are left out.
# Run the part of make race that needs real time
race-rest:
	PACKAGES="$(or $(PACKAGES),$(RACE_PACKAGES))" CGO_ENABLED=1 RACE_PROCS=1 \
		.ci/gotest -race $(SHORT) -p 3 -parallel 2 -skip '^Test(Sim[A-Z].*|$(LONG)|$(ALONE))$$' -timeout 35m

# Run the part of make race that needs all cores
race-alone:
	$(if $(filter ./cluster,$(or $(PACKAGES),./cluster)),PACKAGES=./cluster CGO_ENABLED=1 \
		.ci/gotest -race $(SHORT) -run '^Test($(ALONE))$$' -timeout 10m)

# Run the part of make race that needs no real time: the tests named TestSim...
race-sim:
	PACKAGES="$(or $(PACKAGES),$(SIM_PACKAGES))" CGO_ENABLED=1 RACE_PROCS=1 \
		.ci/gotest -race $(SHORT) -timeout 80m -run '^Test(Sim[A-Z]|Released)' -skip '^Test($(LONG))$$'

# Kill, restart and freeze real nodes that run with the race detector; this is one test of make race
failover:
	@grep -q '^func TestFaults(' cmd/overtime/*_test.go || { echo 'TestFaults is missing'; exit 1; }
	PACKAGES=./cmd/overtime CGO_ENABLED=1 .ci/gotest -race -run '^TestFaults$$' -timeout 10m

# Run every fuzz target, or those of PACKAGES, for FUZZTIME (6s)
fuzz:
	.ci/fuzz $(FUZZTIME) $(or $(PACKAGES),$(FUZZ_PACKAGES))

# Run gofmt, .ci/statements, go vet, staticcheck, oxlint and tsc, and check the manual (needs Node.js)
lint: .ci/node_modules/.package-lock.json $(SCRIPT_TOOLS)
	@bad=$$(find $(GODIRS) -name node_modules -prune -o -name '*.go' -print0 | xargs -0 gofmt -l) && \
	if [ -n "$$bad" ]; then echo "not formatted by gofmt:"; echo "$$bad"; exit 1; fi
	go run -C .ci ./statements
	go vet ./...
	go vet -C .ci ./...
	go build -C .ci -o ../bin/staticcheck honnef.co/go/tools/cmd/staticcheck
	bin/staticcheck ./...
	cd .ci && ../bin/staticcheck ./...
	git ls-files '*.ts' '*.tsx' '*.mjs' ':!*/dist/*' ':!schema/ts' ':!.ci/api/released' | \
		xargs .ci/node_modules/.bin/oxlint --config .ci/oxlint.json
	cd game/script && node_modules/.bin/tsc
	go test -C .ci $(WATCHED) -count=1 ./pages

# Check the dependencies for known vulnerabilities, if the database is reachable
vuln:
	.ci/vuln

# Check that nothing is missing without which a test skips itself
check-tools:
	.ci/check-tools

# Type-check the Go code for macOS and Windows
cross:
	go run -C .ci ./cross

# Check that amd64, amd64 with fused multiply-add, arm64 and WebAssembly compute the same states
determinism:
	.ci/determinism

# Check compatibility with the last release: APIs, flags, routes, fields and metrics (needs Node.js)
api: build .ci/node_modules/.package-lock.json
	go build -C .ci -o ../bin/apidiff golang.org/x/exp/cmd/apidiff
	.ci/web build
	go test -C .ci $(WATCHED) -count=1 ./api
	go run -C .ci ./api

# Record the checkout as the release VERSION, whose promises make api then checks
record-release: api
	go run -C .ci ./api -write "$(VERSION)" -commit "$$(git rev-parse --short=8 HEAD)"

# Generate the Go and TypeScript code for schema/protocol.fbs (needs Node.js)
generate: .ci/node_modules/.package-lock.json
	cd .ci && node generate.mjs

# Check that the generated code is up to date, and that the schema is backward compatible
check-generated: .ci/node_modules/.package-lock.json
	cd .ci && node generate.mjs --check

.ci/node_modules/.package-lock.json: .ci/package.json .ci/package-lock.json
	cd .ci && npm ci && touch node_modules/.package-lock.json

# SITE_BASE=/overtime/ builds it for that path of a host.
# Build the manual as a site with search and llms.txt in bin/site, and check its links (needs Node.js)
site: TEMPLATE = cmd/overtime/internal/starter/mygame
site: .ci/site/node_modules/.package-lock.json
	@mkdir -p bin
	go run ./cmd/overtime zip $(TEMPLATE) --page $(TEMPLATE)/page --out bin/site-game.zip
	cd .ci/site && node_modules/.bin/tsc && node_modules/.bin/vitepress build

# Build the site, and serve it on http://127.0.0.1:4173
site-preview: site
	cd .ci/site && node_modules/.bin/vite preview --host 127.0.0.1 --outDir ../../bin/site --base "$(or $(SITE_BASE),/)"

.ci/site/node_modules/.package-lock.json: .ci/site/package.json .ci/site/package-lock.json
	cd .ci/site && npm ci --ignore-scripts && touch node_modules/.package-lock.json

# Test the web client in headless Chromium, and other WebSocket clients, against real servers
browser: rules
	.ci/web test:browser

# Follow the tutorial from an empty folder to a failover, and play the templates (needs PostgreSQL and both browsers)
journey: build script-module $(SCRIPT_TOOLS)
	.ci/postgres .ci/web test:journey

# Play for two minutes through reloads, network outages and a failover (BROWSER=chromium or firefox)
browser-outage: build
	OVERTIME_BROWSER=$(BROWSER) .ci/web test:outage

# Test the web client in headless Firefox (firefox-esr, or FIREFOX=PATH); not part of make ci-full
browser-firefox: build script-module $(SCRIPT_TOOLS)
	.ci/web test:firefox

# Update the screenshots of the web client and the admin console
picture: build
	.ci/web picture

# Run all Go benchmarks, and report allocations
bench:
	go test -run '^$$' -bench . -benchmem ./...

# Measure and rewrite the manual's figures (Linux, 35 minutes); ROWS= only prints some, BASE=COMMIT compares
benchmarks:
	go run -C .ci ./bench -rows "$(ROWS)" -base "$(BASE)" $(if $(LOSS),-loss) $(if $(CROWD),-crowd) \
		$(if $(RESUME),-resume) $(ROUNDS:%=-rounds %) $(WARMUP:%=-warmup %) $(WINDOW:%=-window %)

.ci/bench/colyseus/node_modules/.package-lock.json: .ci/bench/colyseus/package.json .ci/bench/colyseus/package-lock.json
	cd .ci/bench/colyseus && npm ci --ignore-scripts && touch node_modules/.package-lock.json

# Measure crowds of 0.5 to 10 times capacity, and draw them into bin (Linux, 25 minutes); CURVES= selects
launch-curve:
	go run -C .ci ./bench -curves "$(or $(CURVES),all)" -base "$(BASE)" $(LOADS:%=-loads %) $(STAY:%=-stay %)

# Measure play under real packet loss between network namespaces (Linux, as root; about three minutes)
loss:
	.ci/loss/run

# Show a failover between three nodes (FAULT=kill, stop or cut), or a durable restart (FAULT=restart)
demo: build
	@bin/overtime demo --fault $(FAULT)

# SIEGES (6) clusters run at once. As root with nftables, faults include network partitions.
# CELLS="kill owner;" selects one kind of fault. CELLS="gold;" selects worlds and saves with PostgreSQL.
# Inject every fault into real clusters RUNS (50) times, then random ones for MINUTES (10)
soak:
	TEST_REAL_CPU=1 SOAK_RUNS=$(RUNS) SOAK_MINUTES=$(MINUTES) SOAK_CELLS="$(CELLS)" .ci/postgres \
		go test -run '^TestSoak' -count=1 -timeout 0 -parallel $(SIEGES) -v ./cmd/overtime

# Small simulations run with every seed, those of players and tickets with a part, and that of 20 nodes with one in 50.
# Search for failures: run the simulations, or those that match RUN, with SEEDS (200) seeds from SEED (1)
sim:
	go test ./cluster/internal/nodes/routing -run '$(RUN)' -simnodes 100
	@mkdir -p bin
	.ci/sim $(or $(PACKAGES),$(NODE_SIMS) ./cluster/internal/players/playerapi) -run '$(RUN)' -timeout 0 \
		-simlogs "$(CURDIR)/bin" -simseed $(SEED) -simseeds $(SEEDS)

# Check with the newest Go and Zig (needs Node.js, Godot 4 and micromamba)
newest:
	.ci/newest

# Remove the output of builds and tests
clean:
	rm -rf bin .ci/node_modules .ci/site/node_modules .ci/site/pages netcode/web/node_modules netcode/web/build
	rm -rf game/script/node_modules .ci/managers/node_modules .ci/bench/colyseus/node_modules

# The change is what differs from the branch main. If nothing is uncommitted, it includes at least the last commit.
SINCE ?= $(shell tip=HEAD; git diff --quiet HEAD && tip=HEAD^; \
	for main in origin/main main HEAD; do git merge-base $$tip $$main 2>/dev/null && break; done)
changes = { git diff --name-only --no-renames $(SINCE) --; git ls-files --others --exclude-standard; }
TOUCHED = $(shell $(changes) | sed -n 's|/testdata/.*|/.go|; s|\(.*\)/[^/]*\.go$$|./\1|p')

# The changed files that clients, games and deployments see: all but the inside of the node.
NODE_SURFACE := $(addprefix cluster/,config.go develop.go CONTAINERS.md server/% admin/% helm/% \
	$(foreach p,base/httpapi base/listener players/playerapi tools,internal/$(p)/%))
VISIBLE = $(strip $(foreach f,$(shell $(changes)),\
	$(filter $(NODE_SURFACE),$(f)) $(filter-out .github/% README.md cluster/%,$(f))))

# The steps of the three targets. Those in the background use the CPU time that the others leave.
FIRST_STEPS      := $(addprefix cached-,lint api check-generated check-bundle test-tools test-go)
CLIENT_STEPS     := $(addprefix cached-,browser engines new test-npm acme helm)
LONG_STEPS       := $(addprefix cached-,test-rest journey race-rest fuzz)
BACKGROUND_STEPS := $(addprefix cached-,test-sim determinism site)
ci: CI_STEPS = test $(FIRST_STEPS) $(LONG_STEPS) cached-failover $(if $(VISIBLE),$(CLIENT_STEPS))
ci: CI_BACKGROUND = $(BACKGROUND_STEPS)
ci-full: CI_STEPS = $(FIRST_STEPS) cached-test-web $(LONG_STEPS) cached-failover $(CLIENT_STEPS)
ci-full: CI_BACKGROUND = $(BACKGROUND_STEPS) vuln
ci-release: CI_STEPS = check-tools vuln $(FIRST_STEPS) cached-test-web $(LONG_STEPS) cached-race-alone $(CLIENT_STEPS)
ci-release: CI_STEPS += newest
ci-release: CI_BACKGROUND = $(BACKGROUND_STEPS) $(addprefix cached-,test-repeat test-crashes race-sim cross)
ci-full ci-release: export CI_FULL = 1
ci-release: export CI_RELEASE = 1
ci ci-full ci-release: export PACKAGES =

# These three run no step that has passed with the same inputs. KEEP_GOING=1 continues after a failure.
# Run the checks that every change must pass
ci: bin/cached
	@.ci/steps '$(CI_STEPS)' '$(CI_BACKGROUND)'

# Run the tests of all packages and clients, whatever has changed; resumes after a failure or an interruption
ci-full: bin/cached
	@.ci/steps '$(CI_STEPS)' '$(CI_BACKGROUND)'

# Run every check, as a release requires; fails if one of them cannot run
ci-release: bin/cached
	@.ci/steps '$(CI_STEPS)' '$(CI_BACKGROUND)'

# A step has the same command in all three targets, so that they share its passes. Only these run longer for a release.
cached-race-rest cached-new cached-engines cached-test-tools: export SHORT = $(if $(CI_RELEASE),,-short)
cached-fuzz: export FUZZTIME := $(if $(CI_RELEASE),8s,$(FUZZTIME))

# $(call touched-unless,CONDITION,PACKAGES)
touched-unless = $(if $(1),$(2),$(filter $(TOUCHED),$(2)))
REST_PACKAGES = $(call touched-unless,$(CI_FULL),$(LONG_PACKAGES))

# Programs do not depend on the manual or on Go tests, except for those that ship in templates and clients.
PROGRAMS := files .github '*.md' '*_test.go' !.ci !cmd/overtime/internal/starter !cmd/overtime/internal/engines \
	!netcode/web/README.md !netcode/unity !netcode/godot !netcode/conformance/testdata

# The inputs of each step, as .ci/cached takes them: all files but those that are named, or those of Go packages.
$(addprefix cached-,api check-generated check-bundle test-web test-npm browser engines acme cross): INPUTS = $(PROGRAMS)
cached-journey: INPUTS = $(PROGRAMS) !game/TUTORIAL.md !netcode/web/DISCORD.md
cached-helm: INPUTS = $(PROGRAMS) !cluster/helm !cluster/CONTAINERS.md
cached-new cached-failover: INPUTS = $(PROGRAMS) '!cmd/overtime/*.go'
cached-test-go: INPUTS = packages $(filter-out $(REST_PACKAGES),$(if $(CI_FULL),$(TEST_PACKAGES),$(STORE_PACKAGES)))
cached-test-rest: INPUTS = packages $(REST_PACKAGES)
cached-test-sim: INPUTS = packages $(LONG_SIMS)
cached-test-repeat: INPUTS = $(PROGRAMS) $(NODE_SIMS:./%=!%)
cached-test-crashes: INPUTS = packages ./cluster/internal/matches/failover/sim
cached-race-rest: INPUTS = packages $(call touched-unless,$(CI_FULL),$(RACE_PACKAGES))
cached-race-alone: INPUTS = packages ./cluster
cached-race-sim: INPUTS = packages $(SIM_PACKAGES)
cached-fuzz: INPUTS = packages $(call touched-unless,$(CI_RELEASE),$(FUZZ_PACKAGES))
cached-determinism: INPUTS = packages ./game ./game/arena ./cluster/internal/base/matchmaker ./game/level

cached-%: bin/cached
	@bin/cached $* $(or $(INPUTS),files) -- $(MAKE) --no-print-directory $*

bin/cached:
	@go build -C .ci -o ../bin/cached ./cached

# Its flags are always the same, so that no step replaces it while another runs it.
bin/watchdog:
	@CGO_ENABLED=0 GOFLAGS=-buildvcs=false go build -C .ci -o ../$@ ./watchdog
