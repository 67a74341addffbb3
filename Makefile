# Two commands for newcomers: `make demo` and `make test`. Go is the only
# prerequisite of either.

STATICCHECK = honnef.co/go/tools/cmd/staticcheck@v0.8.2
OASDIFF     = github.com/oasdiff/oasdiff@v1.39.0
NFPM        = github.com/goreleaser/nfpm/v2/cmd/nfpm@v2.48.0
PREFIX     ?= /usr/local
PLATFORMS   = linux/amd64 linux/arm64 linux/loong64 windows/amd64 darwin/amd64 darwin/arm64
# The commit of the last release, 0.1.0.
RELEASE     = 27e8898
TIMEOUT     = 30m
SECONDS     = 120
FLIPS       = 200
GOOD        = 2000
MUTATED     = 2000
REQUESTS    = 200000
SEED        = $(shell date +%s)
# The race detector makes the second engine's arithmetic, most of what tests compute, ten times
# slower. That its functions share nothing is one test's matter, which `race` runs with all watched.
RACE        = -race -gcflags='github.com/tjfoc/gmsm/sm...=-race=false'

# The offline pages' programs, which only build for the browser.
WASM          = GOOS=js GOARCH=wasm
WASM_PACKAGES = ./exchange/internal/offline/wasm/...

# Programs and tests are compiled alike, so that they share the build cache.
export GOFLAGS += -trimpath
# Property tests also assert how often their generators reach each case, so they get a fixed seed. 0 draws a new one.
export RAPID_SEED ?= 20261217

# Long trials: benchmarks, fault injection, mutation, disaster drills and comparisons with other implementations.
# `test` leaves them to `test-all`. Each word is a test's name without "Test".
LONG = BenchGrowth BenchExchange BenchLedger BenchSearch Faults \
	Chaos Salvage SlowEverywhere CrashAtEveryPoint CaseSurvivesCrashes \
	NoQuorumReleasesNothing NodeMemoryNeverHoldsTheKeys \
	Backup RestoreLostExchange RecoverLostMajority JoinUnderALeaderOfAnotherGeneration EmergencyByHand DemoTour \
	Archive RotationUnderLoad LargeCatalogue StateAgainstModel DeployRulesMutated \
	OldDisk LedgerRepair DamagedFiles FullDisk RotationOfALostKey LargeShards Bitflip EveryGuardCounts TenThousandChanges \
	OldDiskStartsFirst KeysInADevice RealHosts Admit Monitoring FirstTrustFileLasts RestoreAndSystemChanges \
	EveryFlippedByteOfAFileInsideIsNotProven EveryFlippedByteOfAForkIsNotProven \
	AnotherVerifierAgrees AnotherVerifierKnowsWhoSigned JavaOnBothSides WebCertificateWithJava
LONG_TESTS = "^Test($$(echo $(LONG) | tr ' ' '|'))$$"
NOT_QUICK  = $(LONG_TESTS)'|^TestInterop'

# The slowest packages start first. Cluster tests often wait for elections, so one more package than cores runs.
GOTEST   = go run .ci/testsum.go go test -json -vet=off -timeout $(TIMEOUT) -p $$(($$(getconf _NPROCESSORS_ONLN) + 1))
PACKAGES = ./exchange/node ./cmd/xinqiao ./exchange/console/internal/e2e ./exchange/internal/scenario ./ledger \
	./ledger/replica ./...

.PHONY: install dist test-install
.PHONY: help build demo demo-tour test test-all trials race long compat interop vet check check-js fmt clean
.PHONY: chaos byzantine bitflip evidence-vectors privacy drill decisions

help:
	@echo 'make demo       six departments, one exchange, on this computer; Ctrl-C ends it'
	@echo 'make demo-tour  the same with more scenes'
	@echo 'make test       gofmt, go vet and the tests (TESTFLAGS=-count=1 bypasses the test cache)'
	@echo 'make test-all   linters, vulnerability scan, long trials and the race detector'
	@echo 'make compat     tests this tree against the last release'
	@echo 'make interop    tests against outside programs: a SOAP service, openssl, pdftoppm and zbarimg'
	@echo 'make chaos      breaks a cluster of real processes (SECONDS=120 SEED=...)'
	@echo 'make byzantine  lets one department lie, and checks what the others do'
	@echo 'make bitflip    flips bits in a stored ledger (FLIPS=200 SEED=...): each must be found'
	@echo 'make evidence-vectors  two verifiers, two languages, one verdict (GOOD=2000 MUTATED=2000 SEED=...)'
	@echo 'make privacy    looks for what exchanges were about where nobody may read it'
	@echo 'make drill      loses a whole exchange with its disks, and brings it back from backups'
	@echo 'make decisions  two judges on random requests, one verdict (REQUESTS=200000 SEED=...)'
	@echo 'make build      xinqiao, xqverify, the signer page and the verify page in bin/'
	@echo 'make install    installs under PREFIX (default /usr/local), below DESTDIR if set'
	@echo 'make dist       archives, .deb and .rpm packages and checksums in dist/ (PLATFORMS=linux/amd64 ...)'
	@echo 'make test-install  runs the demo from make install, the .deb and the container image'
	@echo 'make fmt        formats the Go files'

build:
	@mkdir -p bin
	@echo 'building the programs and offline pages in bin/ (the first time this takes some minutes)' >&2
	@go build -trimpath -o bin/ ./cmd/xinqiao ./cmd/xqverify
	@if [ "$$(go env GOOS)" = linux ]; then go build -trimpath -o bin/ ./crypto/internal/sdf/xinqiao-sdf; fi
	@go run ./exchange/internal/offline/build bin bin/.wasm

install:
	@deploy/packaging/install.sh '$(DESTDIR)' '$(PREFIX)'

dist:
	@deploy/packaging/dist.sh $(NFPM) $(PLATFORMS)

test-install:
	@go run .ci/crosscheck.go windows/amd64 darwin/arm64
	@.ci/installed

demo: build
	@bin/xinqiao demo $(DEMOFLAGS)

demo-tour: build
	@bin/xinqiao demo --tour $(DEMOFLAGS)

fmt:
	@gofmt -w cmd crypto deploy exchange ledger policy .ci/*.go

vet:
	@unformatted=$$(gofmt -l cmd crypto deploy exchange ledger policy .ci/*.go); \
	if [ -n "$$unformatted" ]; then echo "not formatted, run make fmt: $$unformatted" >&2; exit 1; fi
	@go vet -tags compat ./... && go vet .ci/testsum.go && go vet .ci/crosscheck.go
	@$(WASM) go vet $(WASM_PACKAGES)

# The last line counts. In CI a skipped test is a failure. GOGC trades memory for the time of many small heaps.
test: vet
	@GOGC=400 $(GOTEST) -skip $(NOT_QUICK) $(TESTFLAGS) $(PACKAGES)

test-all: check interop
	@$(MAKE) --no-print-directory trials

# The trials get a fixed seed here, so that a change is judged by what it changed. Run alone, they draw a new one.
trials:
	@$(MAKE) --no-print-directory chaos bitflip decisions SECONDS=60 FLIPS=150 SEED=20261217
	@$(MAKE) --no-print-directory -j2 race long

# A cluster test needs three times the CPU under the detector, most of it to start nodes. So of exchange/node and
# the scenarios only RACE_NODE and RACE_NETWORK run under it, and of the long trials only those of the replicated core.
# Also left out: packages that start no goroutine, the commands, whose programs are built without the detector, and the
# browser tests.
RACE_NODE    = Life VoteMoves ByzantineFork ErasedStaysErased ReviewCases SystemsComeAndGo BackupEnds \
	PrivacyCases PrivacyJointCases PrivacyEvents PrivacyFeedback
RACE_NETWORK = one_key,_one_entry withdrawal_races_with_reads corrections licences notices \
	catalogue_and_rules_while_they_are_used
RACE_TESTS   = "^Test($$(echo $(RACE_NODE) | tr ' ' '|'))$$|^TestNetwork$$/^($$(echo $(RACE_NETWORK) | tr ' ' '|'))$$"

CORE       = ./ledger ./ledger/replica ./ledger/chaos
# Turns a list of files into their packages, without those of the core.
OUTSIDE    = sed 's,/[^/]*$$,,' | sort -u | grep -Ev '^./ledger(/replica|/chaos)?$$'
CONCURRENT = grep -rlE --include='*.go' '^[[:space:]]*go [a-z]|\.Go\(' ./crypto ./exchange ./ledger ./policy | \
	$(OUTSIDE) | grep -Ev '/(gm|node|scenario|e2e)$$'
race:
	@go test -race -run '^TestConcurrentUse$$' ./crypto/gm
	@$(GOTEST) $(RACE) -p 2 -skip $(NOT_QUICK) $(TESTFLAGS) $$($(CONCURRENT))
	@$(GOTEST) $(RACE) -p 2 $(TESTFLAGS) $(CORE)
	@$(GOTEST) $(RACE) -p 2 -run $(RACE_TESTS) $(TESTFLAGS) ./exchange/node ./exchange/internal/scenario

# The other long trials, in the packages that have any.
long:
	@GOGC=400 $(GOTEST) -p 1 -run $(LONG_TESTS) $(TESTFLAGS) \
		$$(grep -rlE --include='*_test.go' "^func Test($$(echo $(LONG) | tr ' ' '|'))\(" . | $(OUTSIDE))

# Checks that download tools or depend on a vulnerability database.
check: vet check-js
	@echo 'go mod verify'
	@go mod verify
	@echo 'staticcheck'
	@go run $(STATICCHECK) -tags compat ./...
	@go run -exec 'env $(WASM)' $(STATICCHECK) -tests=false $(WASM_PACKAGES)
	@echo 'oapi-codegen: what integrators make of the contract'
	@.ci/generate
	@echo 'govulncheck'
	@.ci/vulncheck

check-js: .ci/node_modules/.package-lock.json
	@echo 'eslint, tsc'
	@.ci/node_modules/.bin/eslint --config .ci/eslint.config.mjs --max-warnings 0 .
	@.ci/node_modules/.bin/tsc --project .ci

.ci/node_modules/.package-lock.json: .ci/package-lock.json
	@cd .ci && npm ci

interop: .ci/node_modules/.package-lock.json
	@$(GOTEST) -run '^TestInterop' $(TESTFLAGS) \
		$$(grep -rl --include='*_test.go' '^func TestInterop' cmd exchange | sed 's,^,./,' | $(OUTSIDE))

compat: build
	@OASDIFF=$(OASDIFF) .ci/compat $(RELEASE) $(TESTFLAGS)

# First the deliberate mistakes, which must be found, then the run itself, which tells
# what it found. A failure names the seed and the directory that was kept.
chaos:
	@echo 'control: raft writes in a foreign term over its stock transport' >&2
	@go test -count=1 -run '^TestStockTransportWritesInAForeignTerm$$' ./ledger/replica
	@go test -count=1 -v -run '^TestChaos$$' -timeout $$(($(SECONDS)+600))s ./ledger/chaos -args \
		-chaos.all -chaos.clients 8 -chaos.seconds $(SECONDS) -chaos.seed $(SEED)

# The attacks in the table of ledger/DESIGN.md: those on the ledger, then those on Raft and on
# what stands between ledger and answer, which are tests of the packages concerned.
byzantine:
	@go test $(RACE) -count=1 ./ledger/byzantine
	@go test $(RACE) -count=1 -run '^Test(Byzantine|ScrubFindsTamperedDisk|OpenRefusesRollback|CommittedEntriesAreNotDeleted|SlowLeaderYields|DishonestHolder|AnswerBeforeEntry)' \
		./ledger ./ledger/replica ./exchange/node ./exchange/broker

bitflip:
	@go test -count=1 -v -timeout 30m ./ledger/bitflip -args -bitflip.flips $(FLIPS) -bitflip.seed $(SEED)

# The second verifier is ledger/verify/testdata/verify.py, which knows ledger/FORMAT.md only.
evidence-vectors:
	@go test -count=1 -v -run '^TestAnotherVerifierAgrees$$' -timeout 60m ./ledger/verify -args \
		-vectors.good $(GOOD) -vectors.mutated $(MUTATED) -vectors.seed $(SEED)
	@go test -count=1 -v -run '^TestAnotherVerifierKnowsWhoSigned$$' ./exchange/broker

# Canaries in everything that six nodes write, log, tell, seal, archive and remember, and entries that may not link.
privacy:
	@go test -count=1 -v -run '^Test(EntriesDoNotLink|DenialTagsLinkNoAnswers|ErasedEverywhere)$$' ./exchange/broker
	@go test -count=1 -v -run '^Test(Life|Archive)$$' ./exchange/node
	@go test -count=1 -v -run '^TestPrivacy' ./exchange/internal/scenario
	@go test -count=1 -v -run '^TestNodeMemoryNeverHoldsTheKeys$$' ./cmd/xinqiao

# Every node is lost with its disk; the exchange goes on from backups, to the same entries.
drill:
	@go test -count=1 -v -run '^Test(Backup|RestoreLostExchange)$$' -timeout 15m ./cmd/xinqiao

# 200 requests are judged by each draw of rules.
decisions:
	@go test -count=1 -v -run '^TestJudgesAgree$$' -timeout 60m ./policy/rule -rapid.checks $$((($(REQUESTS)+199)/200)) -rapid.seed $(SEED)

clean:
	@rm -rf bin dist .demo
