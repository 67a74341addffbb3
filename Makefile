# Two commands for newcomers: `make demo` and `make test`. Go is the only
# prerequisite of either.

STATICCHECK = honnef.co/go/tools/cmd/staticcheck@v0.8.2
NFPM        = github.com/goreleaser/nfpm/v2/cmd/nfpm@v2.49.1
PREFIX     ?= /usr/local
PLATFORMS   = linux/amd64 linux/arm64 linux/loong64 windows/amd64 darwin/amd64 darwin/arm64
ARCHS       = arm64 loong64
TIMEOUT     = 30m
SECONDS     = 120
FLIPS       = 200
GOOD        = 2000
MUTATED     = 2000
REQUESTS    = 200000
STEPS       = 500
REPLAYS     = 8
FULL        = true
TESTBIN     = bin/.tests
SEED        = $(shell date +%s)

# The offline pages' programs, which only build for the browser.
WASM          = GOOS=js GOARCH=wasm
WASM_PACKAGES = ./exchange/internal/oversight/offline/wasm/...

# These compile a quarter faster without inlining, and spend little time in their own code, but for those in INLINED.
# Keep both lists short: each pattern costs `make test` almost half a second.
NOT_INLINED = github.com/... gitee.com/... google.golang.org/... xinqiao/cmd/... xinqiao/exchange/...
INLINED     = .../gmsm/... .../cbor/... xinqiao/exchange/table
# Debug information costs a tenth of the compiler's time; plain `go build` keeps it. Compiling the functions of one
# package in parallel costs almost as much. deploy/packaging/stage.sh has the same flags, and inlines everywhere.
GC = -dwarf=false -c=1
# Programs, tests and linters are compiled alike, so that they share the build cache.
export GOFLAGS += -trimpath -ldflags=-w '-gcflags=all=$(GC)' $(NOT_INLINED:%='-gcflags=%=$(GC) -l') \
	$(INLINED:%='-gcflags=%=$(GC)')
export CGO_ENABLED = 0
# The compiler saves a sixth of its time if it collects garbage only at this size. BUILDGC= needs less memory.
BUILDGC = GOGC=off GOMEMLIMIT=768MiB
# Property tests also assert how often their generators reach each case, so they get a fixed seed. 0 draws a new one.
export RAPID_SEED ?= 20261217

# Cluster tests often wait for elections, so more packages and tests run at once than there are cores. GOGC trades
# memory for the time of many small heaps.
CORES   = $(shell getconf _NPROCESSORS_ONLN)
JOBS    = $$(($(CORES) + 1))
TESTSUM = XINQIAO_CONFIG= XINQIAO_LANG= GOGC=400 go run ./.ci/testsum
GOTEST  = go test -json -vet=off -timeout $(TIMEOUT) -p $(JOBS) -parallel $(JOBS) $(TESTFLAGS)
SLOWEST = ./exchange/node ./cmd/xinqiao ./exchange/internal/scenario ./ledger/replica ./ledger ./ledger/verify \
	./exchange/broker ./exchange/client ./crypto/channel ./exchange/source ./ledger/audit
# e2e: tests that need outside programs or many processes. long: fault injection, exhaustive inputs and benchmarks.
TAGS    = e2e,long
FAILOVER = exchange/internal/scenario/failover
BROWSER  = exchange/console/internal/e2e

# $(call matching,REGEXP,GLOB) lists the files whose name matches GLOB, and one of whose lines matches REGEXP.
matching = $(shell grep -rlE '$(1)' --include='$(2)' cmd crypto exchange ledger policy)
# The race detector watches every package whose code or tests start a goroutine, a server or a node. The exceptions are
# the tests that mainly drive other processes, and crypto/gm, which has a run of its own.
CONCURRENCY = ^\s*go \w|\.Go\W|AfterFunc|httptest\.New\w*Server|nodetest\.New
UNRACED     = cmd/% $(BROWSER) $(FAILOVER) crypto/gm
RACED       = $(filter-out $(UNRACED),$(sort $(patsubst %/,%,$(dir $(call matching,$(CONCURRENCY),*.go)))))
# The detector makes these libraries' inner loops ten times slower, so it does not watch them. It watches the SM
# libraries in crypto/gm's contract. Pointer checks are off because this module does not use unsafe.
UNWATCHED = github.com/tjfoc/gmsm/sm... github.com/emmansun/gmsm/internal/sm... crypto/internal/fips140/... \
	math/big golang.org/x/crypto/argon2 compress/flate regexp/... encoding/json/internal/... encoding/json/jsontext \
	github.com/santhosh-tekuri/... $(addprefix github.com/goccy/go-yaml/,scanner token parser)
# Nor does it watch these codecs. Without inlining, it still sees their reads and writes of our values through reflect.
CODECS = github.com/fxamacker/cbor/v2 encoding/json encoding/json/v2 encoding/asn1
# The detector clears the shadow memory of buffers up to 4 MB in place, which costs less than mapping it again.
export GORACE ?= atexit_sleep_ms=0 clear_shadow_mmap_threshold=8388608
RACEGC    = $(GC) -d=checkptr=0
# Unwatched packages would allocate through routines that do not tell the detector, so reused memory would look shared.
RACEENV   = CGO_ENABLED=1 GOEXPERIMENT=nosizespecializedmalloc
RACETEST  = env $(RACEENV) $(GOTEST) -race -p $(CORES) -parallel $(CORES) -gcflags='all=$(RACEGC)'
RACEFLAGS = $(foreach p,$(NOT_INLINED),-gcflags='$(p)=$(RACEGC) -l') $(foreach p,$(INLINED),-gcflags='$(p)=$(RACEGC)') \
	$(foreach p,$(UNWATCHED),-gcflags='$(p)=$(RACEGC) -race=false') \
	$(foreach p,$(CODECS),-gcflags='$(p)=$(RACEGC) -race=false -l')

.PHONY: programs extras story install dist java java-client test-install test-arch
.PHONY: help build demo demo-tour test test-all trials race tagged compat interop vet check check-js fmt clean
.PHONY: simulate simulate-faults chaos failover byzantine bitflip evidence-vectors privacy drill decisions

help:
	@echo 'make demo       six departments, one exchange, on this computer; Ctrl-C ends it'
	@echo 'make demo-tour  the same with more scenes'
	@echo 'make test       the tests that need only Go (TESTFLAGS=-count=1 bypasses the test cache)'
	@echo 'make check      gofmt, go vet, linters and the vulnerability scan'
	@echo 'make test-all   both, and the tests tagged e2e and long, the race detector and the trials'
	@echo 'make compat     tests this tree against every release'
	@echo 'make interop    tests against outside programs: Java, nginx, rsyslog, a SOAP service, openssl and others'
	@echo 'make simulate   checks random work, slips and recoveries against a model (SEED=... STEPS=500)'
	@echo 'make chaos      breaks a cluster of real processes (SECONDS=120 SEED=...)'
	@echo 'make failover   kills, freezes and separates hosts, and breaks their disks, ports and keys (SEED=... FULL=true)'
	@echo 'make byzantine  lets one department lie, and checks what the others do'
	@echo 'make bitflip    flips bits in a stored ledger (FLIPS=200 SEED=...): each must be found'
	@echo 'make evidence-vectors  two verifiers, two languages, one verdict (GOOD=2000 MUTATED=2000 SEED=...)'
	@echo 'make privacy    looks for what exchanges were about where nobody may read it'
	@echo 'make drill      loses a whole exchange with its disks, and brings it back from backups'
	@echo 'make decisions  two judges on random requests, one verdict (REQUESTS=200000 SEED=...)'
	@echo 'make build      xinqiao, xqverify, the signer pages and the verify page in bin/'
	@echo 'make java       the Java library and the JDBC exporter in bin/ (needs a JDK, Bouncy Castle and Gson)'
	@echo 'make install    installs under PREFIX (default /usr/local), below DESTDIR if set'
	@echo 'make dist       archives, .deb and .rpm packages and checksums in dist/ (PLATFORMS=linux/amd64 SIGN_KEY=...)'
	@echo 'make test-install  runs the demo from make install, the .deb and the container image'
	@echo 'make test-arch  runs the demo and its tour on other CPUs under qemu-user 10 (ARCHS="arm64 loong64")'
	@echo 'make fmt        formats the Go files'

build: programs
	@$(MAKE) --no-print-directory extras

programs:
	@mkdir -p bin/.wasm
	@echo 'building the programs in bin/ (the first time this takes some minutes)' >&2
	@$(BUILDGC) go build -trimpath -o bin/ ./cmd/xinqiao ./cmd/xqverify

# What the demo's story does not need: the offline pages and the helper for cryptographic devices.
extras:
	@$(BUILDGC) $(NICE) go run ./exchange/internal/oversight/offline/build bin bin/.wasm
	@if [ "$$(go env GOOS)" = linux ]; then $(NICE) go build -trimpath -o bin/ ./crypto/internal/sdf/xinqiao-sdf; fi

# The examples and the test are compiled too, but stay out of the jar. The path lint is off because the manifest of
# Debian's bcprov.jar names optional jars.
JAVA_LIBS = /usr/share/java/bcprov.jar:/usr/share/java/gson.jar
JAVA_OUT  = bin
java: java-client
	@sh deploy/java/exporter/build.sh '$(JAVA_OUT)/xinqiao-export.jar' -J-XX:TieredStopAtLevel=1 -Xlint:all -Werror

java-client:
	@rm -rf '$(JAVA_OUT)/.classes'
	@javac -J-XX:TieredStopAtLevel=1 --release 8 -encoding UTF-8 -g -Xlint:all,-path -Xdoclint:all,-missing -Werror \
		-cp '$(JAVA_LIBS)' -d '$(JAVA_OUT)/.classes' \
		deploy/java/src/main/java/xinqiao/client/*.java deploy/examples/*.java exchange/node/testdata/*.java
	@jar cf '$(JAVA_OUT)/xinqiao-client.jar' -C '$(JAVA_OUT)/.classes' xinqiao
	@rm -r '$(JAVA_OUT)/.classes/xinqiao'

install:
	@deploy/packaging/install.sh '$(DESTDIR)' '$(PREFIX)'

dist:
	@deploy/packaging/dist.sh $(NFPM) $(PLATFORMS)

test-install:
	@go run .ci/crosscheck.go windows/amd64 darwin/arm64
	@.ci/installed

test-arch:
	@.ci/arch $(ARCHS)

# The extras are built while the story runs.
demo-tour: TOUR = --tour
demo demo-tour: programs
	@$(MAKE) --no-print-directory -j2 story extras NICE='nice -n 19' TOUR=$(TOUR)

story:
	@bin/xinqiao demo $(TOUR) $(DEMOFLAGS)

fmt:
	@gofmt -w cmd crypto deploy exchange ledger policy .ci/*.go .ci/testsum

vet:
	@unformatted=$$(gofmt -l cmd crypto deploy exchange ledger policy .ci/*.go .ci/testsum); \
	if [ -n "$$unformatted" ]; then echo "not formatted, run make fmt: $$unformatted" >&2; exit 1; fi
	@go vet -tags $(TAGS),compat ./... ./.ci/testsum && go vet .ci/crosscheck.go
	@$(WASM) go vet $(WASM_PACKAGES)

# The slowest packages start first. The last line counts the tests. In CI a skipped test is a failure.
# TESTBIN keeps the linked tests and programs for the next run; TESTBIN= saves that disk space.
test: export XINQIAO_TEST_PROGRAMS = $(abspath $(TESTBIN:%=%/programs))
test: JOBS = $$(($(CORES) + 2))
test:
	@$(TESTSUM) -budget .ci/budgets/test.txt -keep '$(TESTBIN)' $(GOTEST) $(SLOWEST) ./... ./.ci/testsum

test-all: test race tagged trials check

race: .ci/node_modules/.package-lock.json
	@$(TESTSUM) -budget .ci/budgets/race.txt $(RACETEST) $(RACEFLAGS) -tags $(TAGS) \
		$$(go list -tags $(TAGS) $(SLOWEST) ./... | grep -xF $(RACED:%=-e xinqiao/%))
	@$(TESTSUM) $(RACETEST) $(RACEFLAGS) -gcflags='github.com/...=$(RACEGC)' -gcflags='math/big=$(RACEGC)' \
		crypto/gm/contract_test.go

# The tagged tests that `race` and `trials` leave out. Chromium keeps every core busy, so its tests run afterwards.
tagged: ELSEWHERE = $(wildcard $(RACED:%=%/*_test.go)) $(BROWSER)/% $(FAILOVER)/% ledger/bitflip/bitflip_test.go
tagged: .ci/node_modules/.package-lock.json
	@$(TESTSUM) -budget .ci/budgets/tagged.txt $(GOTEST) -tags $(TAGS) $(sort \
		$(filter-out $(ELSEWHERE),$(call matching,^//go:build.*(e2e|long),*_test.go)) \
		$(call matching,^//go:build.*!race,*_test.go))
	@$(TESTSUM) -budget .ci/budgets/tagged.txt $(GOTEST) -tags $(TAGS) ./$(BROWSER)

# The trials get a fixed seed here, so that a change is judged by what it changed. Run alone, they draw a new one.
trials:
	@$(MAKE) --no-print-directory -j2 chaos failover bitflip decisions SECONDS=60 FULL=false FLIPS=150 SEED=20261217

# Checks that download tools or depend on a vulnerability database. NICE lowers the priority of those that stay offline.
check: vet check-js
	@echo 'go mod verify'
	@go mod verify
	@echo 'staticcheck'
	@go run -exec 'env $(NICE)' $(STATICCHECK) -tags $(TAGS),compat ./... ./.ci/testsum
	@go run -exec 'env $(WASM) $(NICE)' $(STATICCHECK) -tests=false $(WASM_PACKAGES)
	@echo 'oapi-codegen: what integrators make of the contract'
	@.ci/generate
	@echo 'govulncheck'
	@.ci/vulncheck

check-js: .ci/node_modules/.package-lock.json
	@echo 'eslint, tsc'
	@$(NICE) .ci/node_modules/.bin/eslint --config .ci/eslint.config.mjs --max-warnings 0 .
	@$(NICE) .ci/node_modules/.bin/tsc --project .ci

.ci/node_modules/.package-lock.json: .ci/package-lock.json
	@cd .ci && npm ci

interop: .ci/node_modules/.package-lock.json
	@$(TESTSUM) $(GOTEST) -tags e2e $$(find cmd crypto exchange -name '*interop_test.go')

compat:
	@.ci/compat $(TESTFLAGS)

# The remaining targets run one subject's tests with their logs, most at a larger size.
TRIAL = $(TESTSUM) -v $(GOTEST) -count=1 -tags $(TAGS)

# `tagged` runs a fixed seed. A failure is shortened in at most REPLAYS further runs.
simulate:
	@$(TRIAL) -timeout 0 ./exchange/internal/scenario/simulation -args \
		-simulation.seed $(SEED) -simulation.steps $(STEPS) -simulation.replays $(REPLAYS)

simulate-faults:
	@$(TRIAL) exchange/internal/scenario/simulation/planted_test.go -args -simulation.plant

# First the controls, deliberate mistakes that must be found. A failure names the seed and the directory that was kept.
chaos:
	@$(TRIAL) ledger/replica/transport_test.go
	@$(TRIAL) -timeout $$(($(SECONDS)+600))s ./ledger/chaos -args \
		-chaos.all -chaos.clients 8 -chaos.seconds $(SECONDS) -chaos.seed $(SEED)

# FULL=false runs eight trials, without the control and the limits on pauses.
failover:
	@$(TRIAL) -timeout 90m ./$(FAILOVER) -args -failover.full=$(FULL) -failover.seed $(SEED)

# The attacks in the table of ledger/DESIGN.md are tests of the packages concerned.
byzantine:
	@$(TESTSUM) $(RACETEST) $(RACEFLAGS) -count=1 ./ledger/byzantine ./ledger ./ledger/replica ./exchange/broker \
		./exchange/node/internal/cluster
	@$(TESTSUM) $(RACETEST) $(RACEFLAGS) -count=1 exchange/node/fork_test.go

bitflip:
	@$(TRIAL) ledger/bitflip/bitflip_test.go -args -bitflip.flips $(FLIPS) -bitflip.seed $(SEED)

# The second verifier is ledger/verify/testdata/verify.py, which knows ledger/FORMAT.md only.
evidence-vectors:
	@$(TRIAL) -timeout 60m ledger/verify/other_test.go -args \
		-vectors.good $(GOOD) -vectors.mutated $(MUTATED) -vectors.seed $(SEED)
	@$(TRIAL) exchange/broker/evidence_other_test.go

# Canaries in everything that six nodes write, log, tell, seal, archive and remember, and entries that may not link.
privacy:
	@$(TESTSUM) $(GOTEST) -count=1 ./exchange/broker ./exchange/internal/scenario
	@$(TRIAL) $(patsubst %,exchange/node/%_test.go,life archive flow_back) cmd/xinqiao/keyring_memory_test.go

# Every node is lost with its disk; the exchange goes on from backups, to the same entries.
drill:
	@$(TRIAL) cmd/xinqiao/backup_test.go

# 200 requests are judged by each draw of rules.
decisions:
	@$(TRIAL) -timeout 60m policy/rule/judges_test.go -args \
		-rapid.checks $$((($(REQUESTS)+199)/200)) -rapid.seed $(SEED)

clean:
	@rm -rf bin dist .demo
