# `make run` starts a member with sample objects; `make test` runs everything that CI runs.

SHELL := /bin/bash
DATA ?= data
RELEASE := .build-release
TESTING := .build-test
# Test builds hold the faults that tests plant; releases do not. An index for editors, and an optimised BoringSSL, would take a
# third of the time.
TEST_FLAGS := -c release --scratch-path $(TESTING) --disable-index-store \
  -Xswiftc -enable-testing -Xswiftc -DPLANTED_BUGS -Xcxx -O0
# With Swift's libraries inside, programs call them directly: requests take some 5 % less of the processor.
RELEASE_FLAGS := -c release --scratch-path $(RELEASE) --static-swift-stdlib
PEERS := $(CURDIR)/.peers
# Where `make install` puts things; DESTDIR goes in front.
PREFIX ?= $(or $(prefix),/usr/local)
SYSCONFDIR ?= $(or $(sysconfdir),$(if $(filter /usr /usr/local,$(PREFIX)),/etc,$(PREFIX)/etc))
INSTALL := PREFIX='$(PREFIX)' SYSCONFDIR='$(SYSCONFDIR)' DESTDIR='$(DESTDIR)' scripts/install-programs
RUN_TESTS := KEELSON_PROGRAMS=$(CURDIR)/$(TESTING)/release \
  scripts/run-tests
PROCESS_TESTS := ^(PeerTransportTests|KeelsonClientTests|KeelsonClientServiceTests|keelsonctlTests|InteropTests|KubernetesTests|CrashTests|ClusterTests|SecurityTests|DeployTests|ExampleTests)
export KEELSON_PEERS := $(PEERS)

.PHONY: help run build install uninstall package test lint fuzz bench bench-quick bench-build check-instructions simulate clean

help:
	@echo "make run              build a release and serve on 127.0.0.1:6443 and :2379, data in ./$(DATA), with sample objects"
	@echo "make build            build the release programs keelson and keelsonctl"
	@echo "make install          install the built programs below PREFIX (/usr/local), and the settings in /etc/keelson"
	@echo "make uninstall        remove them again, but not settings and data"
	@echo "make package          build a .deb and a tarball for machines without Swift, in $(RELEASE)/packages"
	@echo "make test             install what is needed, lint, build with testing enabled, run every test"
	@echo "make lint             check the formatting"
	@echo "make fuzz             run the parsers under libFuzzer, FUZZ_SECONDS each (60)"
	@echo "make bench            measure Keelson against etcd in one run, and write docs/benchmarks.md (45 minutes)"
	@echo "make bench-quick      the same with short windows, in two minutes, to $(RELEASE)/benchmarks.md"
	@echo "make check-instructions  count the instructions for a request, and fail if scripts/instructions allows fewer"
	@echo "make simulate         simulate clusters until you press Ctrl-C, or SEEDS of them, from SEED on (default: the time)"
	@echo "make clean            remove build folders"

build:
	@scripts/install-host-packages
	swift build $(RELEASE_FLAGS) --product keelson
	swift build $(RELEASE_FLAGS) --product keelsonctl

# Builds nothing, since it is often run as root.
install:
	@$(INSTALL) $(RELEASE)/release

uninstall:
	@$(INSTALL) $(RELEASE)/release --remove

package: build
	@scripts/package $(RELEASE)/release $(RELEASE)/packages

run: build
	@scripts/run-with-samples $(RELEASE)/release $(DATA)

# Few tests run at a time, or a test's time limit would pass while it waits for a thread behind hundreds of others. Those that
# start real programs or hold connections to their times run last, so that neither kind waits for the other's processors.
test: export KEELSON_TESTING = 1
test:
	@scripts/install-host-packages --tests
	@$(MAKE) --no-print-directory lint
	swift build $(TEST_FLAGS) --build-tests
	SWT_EXPERIMENTAL_MAXIMUM_PARALLELIZATION_WIDTH=6 $(RUN_TESTS) --again $(TEST_FLAGS) --skip-build \
	  --skip '$(PROCESS_TESTS)'
	SWT_EXPERIMENTAL_MAXIMUM_PARALLELIZATION_WIDTH=2 $(RUN_TESTS) --again $(TEST_FLAGS) --skip-build \
	  --filter '$(PROCESS_TESTS)'
	@scripts/check-instructions $(TESTING)/release 5

lint:
	swift format lint --strict --configuration .swift-format --recursive Package.swift Sources Tests Fuzzing examples --ignore-unparsable-files

fuzz:
	@scripts/fuzz $${FUZZ_SECONDS:-60}

bench: bench-build
	@scripts/bench $(RELEASE)/release --output docs/benchmarks.md $(BENCH)

bench-quick: bench-build
	@scripts/bench $(RELEASE)/release --quick --command "make bench-quick" --output $(RELEASE)/benchmarks.md $(BENCH)
	@sed -n '/^## Targets/,/^## /p' $(RELEASE)/benchmarks.md | grep '^|'

# `make test` counts as well, in the build for tests; this takes the release.
check-instructions: bench-build
	@scripts/check-instructions $(RELEASE)/release

bench-build: build
	@scripts/install-host-packages --tests
	swift build $(RELEASE_FLAGS) --product keelson-bench

# A violation ends it, with the command that runs its seed again.
simulate:
	@scripts/install-host-packages
	swift build $(RELEASE_FLAGS) --product keelson-simulator
	$(RELEASE)/release/keelson-simulator --seed $${SEED:-$$(date +%s)} --seeds $${SEEDS:-1000000}

clean:
	rm -rf .build $(RELEASE) $(TESTING)
