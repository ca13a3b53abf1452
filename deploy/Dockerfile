# syntax=docker/dockerfile:1
# An image of one member, from the root of a checkout:  docker build -f deploy/Dockerfile -t keelson .
# The first stage builds both programs, with Swift's libraries inside them. The second stage has only these programs, the
# C libraries that they need, the public CAs for object storage, and the time zones for schedules.

FROM swift:6.3-bookworm AS build
WORKDIR /source
COPY scripts/install-host-packages scripts/
RUN scripts/install-host-packages && rm -rf /var/lib/apt/lists/*
# Package.swift names targets in all of these folders, so they must exist.
COPY Package.swift ./
COPY examples/clients examples/clients
COPY examples/controller examples/controller
COPY Fuzzing Fuzzing
COPY Tests Tests
COPY Sources Sources
COPY web web
COPY scripts/require-release scripts/write-commit scripts/
# What `keelson --version` prints:  --build-arg COMMIT=$(git rev-parse --short=12 HEAD)
ARG COMMIT
RUN --mount=type=cache,target=/source/.build \
    scripts/write-commit /usr/local \
 && swift build -c release --static-swift-stdlib --product keelson \
 && swift build -c release --static-swift-stdlib --product keelsonctl \
 && scripts/require-release .build/release \
 && install -D -t /programs .build/release/keelson .build/release/keelsonctl

FROM debian:12-slim
# Debian's stable release changes packages only for security updates, which an image should have.
# hadolint ignore=DL3008
RUN apt-get update \
 && apt-get install -y --no-install-recommends \
      ca-certificates \
      libcrypt1 \
      libexpat1 \
      libisal2 \
      libnghttp2-14 \
      librocksdb7.8 \
      libsodium23 \
      libssl3 \
      libstdc++6 \
      libyaml-0-2 \
      libzstd1 \
      tzdata \
      zlib1g \
 && rm -rf /var/lib/apt/lists/* \
 && groupadd --gid 10001 keelson \
 && useradd --uid 10001 --gid keelson --home-dir /var/lib/keelson --no-create-home --shell /usr/sbin/nologin keelson \
 && install -d -o keelson -g keelson -m 0700 /var/lib/keelson \
 && ln -s keelson /usr/local/bin/etcd \
 && ln -s keelsonctl /usr/local/bin/etcdctl \
 && ln -s keelsonctl /usr/local/bin/kubectl-keelson
COPY --from=build /programs/ /usr/local/bin/
COPY deploy/container-start /usr/local/bin/
COPY LICENSE /usr/share/doc/keelson/
# kubeadm's files belong to root, so its etcd image is built with RUN_AS=0.
ARG RUN_AS=10001:10001
USER $RUN_AS
VOLUME /var/lib/keelson
# Flags win over these variables. The data is in a subfolder, because a volume can have other files at its top. A kube-apiserver
# that uses the store needs the notifications. After a crash, Swift's backtrace would delay the next start by many seconds.
# The etcd port listens on loopback, because it has no authentication by default. KEELSON_LISTEN_CLIENT_URLS opens it.
ENV KEELSON_DATA_DIR=/var/lib/keelson/data \
    KEELSON_LISTEN_KUBE_URLS=https://0.0.0.0:6443 \
    KEELSON_LISTEN_METRICS_URLS=http://0.0.0.0:2381 \
    KEELSON_WATCH_PROGRESS_NOTIFY_INTERVAL=5s \
    SWIFT_BACKTRACE=enable=no
EXPOSE 2381 6443
# With TLS, also set KEELSONCTL_ENDPOINTS, _CACERT, _CERT and _KEY for keelsonctl.
HEALTHCHECK --interval=10s --timeout=10s --start-period=5m --retries=3 \
  CMD ["keelsonctl", "--command-timeout=5s", "endpoint", "health"]
ENTRYPOINT ["container-start"]
