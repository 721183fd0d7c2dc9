# The image of scripts/simulate.sh: a quick build of the kubectl plugin, for use on the machine that builds it.
# This file uses no feature of BuildKit, because Homebrew and Ubuntu install Docker without buildx.
ARG BASE=docker.io/library/debian:bookworm-slim
FROM ${BASE}
WORKDIR /src
COPY scripts/packages.mk scripts/
RUN export DEBIAN_FRONTEND=noninteractive && apt-get update -qq && \
    apt-get install -y -qq --no-install-recommends make >/dev/null && \
    apt-get install -y -qq --no-install-recommends $(make -s -f scripts/packages.mk print-plugin-packages) >/dev/null && \
    apt-get clean && rm -rf /var/lib/apt/lists/*

COPY CMakeLists.txt CMakePresets.json LICENSE VERSION scripts/simulate/compile.sh ./
COPY cmake cmake
COPY packaging packaging
COPY lib lib
COPY cmd cmd
RUN bash compile.sh && cp build/dev/cmd/kubectl-stowage/kubectl-stowage /usr/local/bin/ && rm -rf build

COPY scripts/simulate/in_container.py /stowage/
