# Two commands for newcomers: `make demo` and `make test`. Go is the only prerequisite of either.

NFPM      = github.com/goreleaser/nfpm/v2/cmd/nfpm@v2.49.1
PREFIX   ?= /usr/local
PLATFORMS = linux/amd64 linux/arm64 linux/loong64 windows/amd64 darwin/amd64 darwin/arm64
TIMEOUT   = 30m

# These packages spend little time in their own code, except those in INLINED. Compiling them without inlining saves
# 17 % of a cold build: 252 s of CPU instead of 306 s. Each pattern costs `make test` almost half a second.
export NOT_INLINED = github.com/... gitee.com/... google.golang.org/... xinqiao/cmd/... xinqiao/exchange/...
export INLINED     = .../gmsm/... .../cbor/... xinqiao/exchange/internal/supply/table
# Debug information costs a tenth of the compiler's time; plain `go build` keeps it. Compiling the functions of one
# package in parallel costs almost as much. deploy/packaging/stage.sh has the same flags, and inlines everywhere.
export GC = -dwarf=false -c=1
# Programs, tests and linters are compiled alike, so that they share the build cache.
export GOFLAGS += -trimpath -ldflags=-w '-gcflags=all=$(GC)' $(NOT_INLINED:%='-gcflags=%=$(GC) -l') \
	$(INLINED:%='-gcflags=%=$(GC)')
export CGO_ENABLED = 0
# The compiler saves a sixth of its time if it collects garbage only at this size. BUILDGC= needs less memory.
BUILDGC = GOGC=off GOMEMLIMIT=768MiB
# Property tests also assert how often their generators reach each case, so they get a fixed seed. 0 draws a new one.
export RAPID_SEED ?= 20261217
# The race detector clears the shadow memory of buffers up to 4 MB in place, which costs less than mapping it again.
export GORACE ?= atexit_sleep_ms=0 clear_shadow_mmap_threshold=8388608

.PHONY: help demo demo-tour build java install dist clean test test-all compat suite
.PHONY: check interop simulate failover byzantine chaos privacy

help:
	@echo 'make demo      runs six departments on this computer until Ctrl-C; demo-tour shows more scenes'
	@echo 'make build     builds the programs and the offline pages in bin/; clean removes them'
	@echo 'make java      builds the Java library and the JDBC exporter in bin/ (needs a JDK, Bouncy Castle and Gson)'
	@echo 'make install   installs under PREFIX (default /usr/local), below DESTDIR if set'
	@echo 'make dist      writes archives, packages and checksums to dist/ (PLATFORMS=linux/amd64 SIGN_KEY=...)'
	@echo 'make test      runs the tests that need only Go (TESTFLAGS=-count=1 bypasses the test cache)'
	@echo 'make check     runs gofmt, go vet, the linters and the vulnerability scan'
	@echo 'make test-all  runs test and check, the race detector, the tagged tests and the trials'
	@echo 'make compat    tests this tree against every release'
	@echo 'make suite     runs the test suite NAME=..., such as race, interop, simulate or failover'

# The extras are built while the story runs.
demo-tour: TOUR = --tour
demo demo-tour: programs
	@$(MAKE) --no-print-directory -j2 story extras NICE='nice -n 19' TOUR=$(TOUR)

build: programs
	@$(MAKE) --no-print-directory extras

# The examples and the test are compiled too, but stay out of the jar. The path lint is off because the manifest of
# Debian's bcprov.jar names optional jars.
JAVA_LIBS = /usr/share/java/bcprov.jar:/usr/share/java/gson.jar
JAVA_OUT  = bin
java:
	@rm -rf '$(JAVA_OUT)/.classes'
	@javac -J-XX:TieredStopAtLevel=1 --release 8 -encoding UTF-8 -g -Xlint:all,-path -Xdoclint:all,-missing -Werror \
		-cp '$(JAVA_LIBS)' -d '$(JAVA_OUT)/.classes' \
		deploy/java/src/main/java/xinqiao/client/*.java deploy/examples/*.java exchange/internal/node/testdata/*.java
	@jar cf '$(JAVA_OUT)/xinqiao-client.jar' -C '$(JAVA_OUT)/.classes' xinqiao
	@rm -r '$(JAVA_OUT)/.classes/xinqiao'
	@sh deploy/java/exporter/build.sh '$(JAVA_OUT)/xinqiao-export.jar' -J-XX:TieredStopAtLevel=1 -Xlint:all -Werror

install:
	@deploy/packaging/install.sh '$(DESTDIR)' '$(PREFIX)'

dist:
	@deploy/packaging/dist.sh $(NFPM) $(PLATFORMS)

clean:
	@rm -rf bin dist .demo

# Cluster tests often wait for elections, so more packages and tests run at once than there are cores.
JOBS = $$(($(shell getconf _NPROCESSORS_ONLN) + 2))
test:
	@.ci/gotest -timeout $(TIMEOUT) -p $(JOBS) -parallel $(JOBS) $(TESTFLAGS) ./...

test-all: test
	@.ci/suite race tagged trials check

compat:
	@.ci/compat $(TESTFLAGS)

suite:
	@.ci/suite $(NAME)

# Short forms of `make suite NAME=...`.
check interop simulate failover byzantine chaos privacy:
	@.ci/suite $@

# The rest are the steps of build and demo.
.PHONY: programs extras story

programs:
	@mkdir -p bin/.wasm
	@echo 'building the programs in bin/ (the first time this takes some minutes)' >&2
	@$(BUILDGC) go build -trimpath -o bin/ ./cmd/xinqiao ./cmd/xqverify

# What the demo's story does not need: the offline pages and the helper for cryptographic devices.
extras:
	@$(BUILDGC) $(NICE) go run ./exchange/internal/oversight/offline/build bin bin/.wasm
	@if [ "$$(go env GOOS)" = linux ]; then $(NICE) go build -trimpath -o bin/ ./crypto/internal/sdf/xinqiao-sdf; fi

story:
	@bin/xinqiao demo $(TOUR) $(DEMOFLAGS)
