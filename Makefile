# `make run` starts a member with sample objects. CI runs `make test`, and on GitHub also `make test-release`.

SHELL := /bin/bash
DATA ?= data
CASES ?= 10000
SCALE ?= 1
RELEASE := .build-release
QUICK := .build-quick
CHECK := .build-check
THREADS := .build-threads
# The compilers run faster with jemalloc and huge pages. The programs do not link it.
SWIFT := LD_PRELOAD=libjemalloc.so.2 MALLOC_CONF=thp:always,metadata_thp:always,dirty_decay_ms:-1 swift
SWIFT_BUILD := $(SWIFT) build
# The C++ is nearly all BoringSSL, whose 283 files spend half of their compile time on the same standard headers.
PRECOMPILED = -Xcxx -include-pch -Xcxx $(CURDIR)/$(1)/standard-headers.pch
CHECK_FLAGS := --scratch-path $(CHECK) --disable-index-store -Xswiftc -use-ld=lld -Xcxx -g0 $(call PRECOMPILED,$(CHECK))
# The release configuration compiles whole modules, so it reads each file once. -Onone turns assertions on, and
# Package.swift exempts a few modules from it. Only this build and debug builds contain the faults that tests plant.
# One object file for each module avoids compiling shared helper functions for every source file. SwiftPM starts
# modules by name, so without a spare job the longest chain of them would run last, and alone.
# The arguments are the folder, and the tests that Package.swift declares.
quick_build = KEELSON_QUICK_BUILD=$(2) $(SWIFT_BUILD) -c release --scratch-path $(1) --disable-index-store -debug-info-format none \
  -Xswiftc -Onone -Xswiftc -no-emit-module-separately-wmo -Xswiftc -use-ld=lld -Xswiftc -enable-testing -Xswiftc -DPLANTED_BUGS \
  $(foreach flag,-enable-single-module-llvm-emission -disable-llvm-verify,-Xswiftc -Xfrontend -Xswiftc $(flag)) \
  -Xcxx -O0 $(call PRECOMPILED,$(1)) --jobs $(shell expr $$(nproc) + 1)
QUICK_BUILD := $(call quick_build,$(QUICK),quick-tier)
# Linking Swift's libraries statically saves about 5 % of the CPU time of a request.
# The linker's flags make the programs an eighth smaller. Backtraces do not use the symbols that they leave out.
RELEASE_FLAGS := -c release --scratch-path $(RELEASE) --static-swift-stdlib -Xlinker --no-export-dynamic -Xlinker --icf=safe \
  -Xswiftc -gline-tables-only -Xcxx -gline-tables-only -Xcc -I$(CURDIR)/$(RELEASE)/include $(call PRECOMPILED,$(RELEASE))
# Not empty if no source has changed since the start of the last complete `make build`.
RELEASE_IS_CURRENT = $(shell [ -e $(RELEASE)/built ] && [ -z "$$(find Makefile Package.* scripts/build/dependency-versions Sources web -newer $(RELEASE)/built -print -quit)" ] && echo yes)
unexport KEELSON_PROGRAMS
RUN_TESTS := scripts/test/run $(QUICK)/release
WITH_RELEASE := KEELSON_PROGRAMS=$(abspath $(RELEASE))/release
# Like the files of `make release`, but compressed less, and also from a checkout with changes. Only root can build and test them.
TRIAL := $(RELEASE)/trial
WITH_TRIAL := KEELSON_TEST_FILES=$(if $(filter 0,$(shell id -u)),$(abspath $(TRIAL)))
# Where `make install` puts things; DESTDIR goes in front.
PREFIX ?= $(or $(prefix),/usr/local)
SYSCONFDIR ?= $(or $(sysconfdir),$(if $(filter /usr /usr/local,$(PREFIX)),/etc,$(PREFIX)/etc))
INSTALL := PREFIX='$(PREFIX)' SYSCONFDIR='$(SYSCONFDIR)' DESTDIR='$(DESTDIR)' scripts/build/install-programs

.PHONY: help run quick-headers quick-build build install uninstall package release release-check check test test-release test-published \
  test-long test-threads test-build all-test-build release-test-build trial lint library-docs fuzz bench bench-quick bench-build \
  check-instructions differential simulate torture clean
# Each step uses all processors, and several install packages.
.NOTPARALLEL:

help:
	@echo "make run              build quickly, and serve on 127.0.0.1:6443, data in ./$(DATA), with sample objects"
	@echo "make build            build the release programs keelson and keelsonctl"
	@echo "make install          install the built programs below PREFIX (/usr/local), and the settings in /etc/keelson"
	@echo "make uninstall        remove them again, but not settings and data"
	@echo "make package          build a .deb and a tarball for machines without Swift, in $(RELEASE)/packages"
	@echo "make release          build the packages, the image and the chart from a clean checkout, in $(RELEASE)/publish"
	@echo "make check FILTER=…   build in debug, and run the tests that match a regular expression"
	@echo "make test             lint, and test every feature; FILTER selects some tests"
	@echo "make test-release     test the release programs: a real node, packages, a browser, soaks, instruction counts"
	@echo "make test-published   run both kinds of tests on the files that \`make release\` has written"
	@echo "make test-long        run the tests as long campaigns, with a fresh seed or SEED; FILTER selects some, SCALE multiplies the seeds"
	@echo "make test-threads     run the tests of members and clusters under ThreadSanitizer"
	@echo "make differential     compare CASES ($(CASES)) generated objects with a kube-apiserver, with a fresh seed or SEED"
	@echo "make lint             check the formatting of Swift, and lint and type check Python"
	@echo "make library-docs     build the DocC archives of the Swift libraries, in $(QUICK)/documentation"
	@echo "make fuzz             run the parsers under libFuzzer, FUZZ_SECONDS each (60)"
	@echo "make bench            measure Keelson against etcd in one run, and write docs/benchmarks.md (up to an hour)"
	@echo "                      BENCH='--etcd PATH' compares with another etcd"
	@echo "make bench-quick      the same with short windows, to $(RELEASE)/benchmarks.md"
	@echo "make check-instructions  count the instructions for a request, and fail if scripts/bench/instructions allows fewer"
	@echo "make simulate         simulate clusters until you press Ctrl-C, or SEEDS of them, from SEED on (default: the time)"
	@echo "make torture          run real clusters through random faults for MINUTES (5), from SEED on (default: the time)"
	@echo "make clean            remove build folders"

# Primitives comes first, or its C part, and with it nearly all our modules, would wait for BoringSSL.
build:
	@scripts/build/install-host-packages
	@scripts/build/pin-dependencies $(RELEASE)
	@scripts/build/precompile-headers $(RELEASE) -O2
	@scripts/build/write-commit $(RELEASE)
	@rm -f $(RELEASE)/built; touch $(RELEASE)/building
	$(SWIFT_BUILD) $(RELEASE_FLAGS) --target KeelsonPrimitives
	$(SWIFT_BUILD) $(RELEASE_FLAGS) --target KeelsonShippedPrograms
	@mv $(RELEASE)/building $(RELEASE)/built

quick-headers:
	@scripts/build/install-host-packages
	@[ -x $(QUICK)/release/keelson ] || echo "The first build takes several minutes on two processors. Later runs start in seconds."
	@KEELSON_QUICK_BUILD=quick-tier scripts/build/pin-dependencies $(QUICK)
	@scripts/build/precompile-headers $(QUICK) -O0 $(QUICK)/checkouts/swift-nio-ssl/Sources/CNIOBoringSSL

quick-build: quick-headers
	@$(QUICK_BUILD) --target KeelsonShippedPrograms

# Builds nothing, since it is often run as root.
install:
	@$(INSTALL) $(RELEASE)/release

uninstall:
	@$(INSTALL) $(RELEASE)/release --remove

package: build
	@scripts/release/package $(RELEASE)/release $(RELEASE)/packages

release: release-check build
	@rm -rf $(RELEASE)/publish
	@scripts/release/assemble $(RELEASE)/release $(RELEASE)/publish

release-check:
	@scripts/build/install-host-packages $(if $(DOCKER),,--image)
	@scripts/release/check-checkout

run: $(if $(RELEASE_IS_CURRENT),,quick-build)
	@scripts/build/run-with-samples $(if $^,$(QUICK),$(RELEASE))/release $(DATA)

check:
	@[ -n "$$FILTER" ] || { echo "usage: make check FILTER=REGEX, as in FILTER=RaftTests; \`make test\` runs all tests" >&2; exit 2; }
	@scripts/build/install-host-packages
	@scripts/build/precompile-headers $(CHECK) -O0
	$(SWIFT_BUILD) $(CHECK_FLAGS) --build-tests
	@KEELSON_TEST_SEED=$(SEED) scripts/test/run $(CHECK)/debug "$$FILTER"

# Like `make run`, it starts the release programs if they are up to date. They need less than half of the CPU time.
test: $(if $(FILTER),,lint) test-build
	@$(if $(RELEASE_IS_CURRENT),$(WITH_RELEASE)) KEELSON_TEST_SEED= KEELSON_TEST_LONG= $(RUN_TESTS) "$$FILTER" --tier quick

# The instruction counts come last, because the Kubernetes rows are up to 13 % higher on a busy machine.
test-release: trial
	@$(WITH_RELEASE) $(WITH_TRIAL) KEELSON_TEST_SEED= KEELSON_TEST_LONG= $(RUN_TESTS) "$$FILTER" --tier release; status=$$?; \
	  [ -n "$$FILTER" ] || scripts/bench/check-instructions $(RELEASE)/release $(QUICK)/release/keelson-bench || \
	  { echo "FAILED: the instruction counts; repeat them with: make check-instructions"; exit 1; }; exit $$status

# The programs are the tarball's.
test-published: all-test-build
	@[ -e $(RELEASE)/publish/SHA256SUMS ] || { echo "there are no files to test: run \`make release\` first" >&2; exit 1; }
	@scripts/build/install-host-packages --release-tests
	@rm -rf $(RELEASE)/unpacked; mkdir $(RELEASE)/unpacked
	@tar -xzf $(RELEASE)/publish/keelson-*-linux-$$(dpkg --print-architecture).tar.gz -C $(RELEASE)/unpacked --strip-components=1
	@status=0; for tier in quick release; do \
	  KEELSON_PROGRAMS=$(abspath $(RELEASE))/unpacked/bin KEELSON_TEST_FILES=$(abspath $(RELEASE))/publish \
	    KEELSON_TEST_SEED= KEELSON_TEST_LONG= $(RUN_TESTS) "" --tier $$tier || status=1; \
	  done; exit $$status

test-long: trial
	@seed=$(or $(SEED),$$(date +%s)); \
	  $(WITH_RELEASE) $(WITH_TRIAL) KEELSON_TEST_SEED=$$seed KEELSON_TEST_LONG=$(SCALE) KEELSON_PREVIOUS=$(abspath $(PREVIOUS)) $(RUN_TESTS) "$$FILTER"; status=$$?; \
	  echo "replay with: make test-long SEED=$$seed SCALE=$(SCALE)$${FILTER:+ FILTER='$$FILTER'}"; exit $$status

test-threads:
	@scripts/build/install-host-packages --tests
	@scripts/build/pin-dependencies $(THREADS)
	@scripts/build/precompile-headers $(THREADS) -O0 $(THREADS)/checkouts/swift-nio-ssl/Sources/CNIOBoringSSL
	clang -c -fPIC scripts/test/thread-sanitizer/mutex.c -o $(THREADS)/mutex.o
	$(call quick_build,$(THREADS),threads) --build-tests -Xswiftc -sanitize=thread -Xswiftc -gline-tables-only \
	  -Xlinker $(abspath $(THREADS))/mutex.o $$(nm $(THREADS)/mutex.o | sed -n 's/.* __wrap_/-Xlinker --wrap=/p')
	@scripts/test/thread-sanitizer/run $(THREADS)/release "$$FILTER"

differential: release-test-build
	@seed=$(or $(SEED),$$(date +%s)); \
	  $(WITH_RELEASE) KEELSON_TEST_SEED=$$seed KEELSON_DIFFERENTIAL_CASES=$(CASES) $(RUN_TESTS) KindDifferentialTests/fresh; status=$$?; \
	  echo "replay with: make differential SEED=$$seed CASES=$(CASES)"; exit $$status

test-build: quick-headers
	@scripts/build/install-host-packages --tests
	@$(QUICK_BUILD) --build-tests

# Adds the benchmark and the suites of the release tier.
all-test-build: quick-headers
	@scripts/build/install-host-packages --tests
	@$(call quick_build,$(QUICK),all) --build-tests

# The tests come from the quick build, and start the release's programs.
release-test-build: all-test-build $(if $(RELEASE_IS_CURRENT),,build)
	@scripts/build/install-host-packages --release-tests
	@scripts/build/require-release $(RELEASE)/release

trial: release-test-build
	@[ $$(id -u) != 0 ] || { [ -e $(TRIAL)/SHA256SUMS ] && \
	  [ -z "$$(find $(RELEASE)/built *.md charts deploy docs examples scripts -newer $(TRIAL)/SHA256SUMS -print -quit)" ]; } || \
	  { rm -rf $(TRIAL) && scripts/release/assemble $(RELEASE)/release $(TRIAL) --quick; }

lint:
	swift format lint --strict --parallel --configuration .swift-format --recursive Package.swift Sources Tests Fuzzing examples --ignore-unparsable-files
	@scripts/test/lint-python

library-docs: quick-headers
	@$(QUICK_BUILD) --target KeelsonClient
	@$(QUICK_BUILD) --target KeelsonKubernetes
	@scripts/library/build-docs $(QUICK)/release $(QUICK)/documentation

fuzz:
	@scripts/test/fuzz $${FUZZ_SECONDS:-60}

bench: bench-build
	@scripts/bench/against-etcd $(RELEASE)/release --output docs/benchmarks.md $(BENCH)

bench-quick: bench-build
	@scripts/bench/against-etcd $(RELEASE)/release --quick --command "make bench-quick" --output $(RELEASE)/benchmarks.md $(BENCH)

check-instructions: release-test-build
	@scripts/bench/check-instructions $(RELEASE)/release $(QUICK)/release/keelson-bench

bench-build: build
	@scripts/build/install-host-packages --tests
	$(SWIFT_BUILD) $(RELEASE_FLAGS) --product keelson-bench

# A violation ends it, with the command that runs its seed again.
simulate:
	@scripts/build/install-host-packages
	@scripts/build/precompile-headers $(RELEASE) -O2
	$(SWIFT_BUILD) $(RELEASE_FLAGS) --product keelson-simulator
	$(RELEASE)/release/keelson-simulator --seed $${SEED:-$$(date +%s)} --seeds $${SEEDS:-1000000}

# PROGRAMS is a folder with other programs to test. PREVIOUS is one with an older release's, from which some rounds upgrade.
torture: release-test-build
	$(WITH_RELEASE) KEELSON_TEST_SEED=$(or $(SEED),$$(date +%s)) KEELSON_TORTURE_MINUTES=$(or $(MINUTES),5) \
	  KEELSON_TORTURE_PROGRAMS=$(abspath $(PROGRAMS)) KEELSON_TORTURE_PREVIOUS=$(abspath $(PREVIOUS)) \
	  KEELSON_PREVIOUS=$(abspath $(PREVIOUS)) $(RUN_TESTS) '(Torture|Disaster)Tests/campaign'

clean:
	rm -rf .build $(CHECK) $(RELEASE) $(QUICK) $(THREADS)
