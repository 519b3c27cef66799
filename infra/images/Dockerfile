# The image of the programs in the cluster: controller, activator, exporters, the opener of data keys.
# `byoc image build` makes the same one without a container engine. With one, in the project's folder:
#   docker buildx build --file infra/images/Dockerfile --platform linux/amd64,linux/arm64 .
# For Google Cloud, add `--build-arg CLOUD=gcp`; for Azure, `CLOUD=azure`.
ARG BASE=docker.io/library/python:3.14.8-slim-trixie@sha256:a2b82f3c48559aa0a8446d9af49826b6e2b2016f4cd2afabfe6013ec53729170

# Nothing is run for another processor: its wheels are unpacked, its bytecode is the same.
FROM --platform=$BUILDPLATFORM ${BASE} AS contents
ARG TARGETARCH
ARG CLOUD=aws
WORKDIR /source
COPY clickhouse_byoc clickhouse_byoc
COPY infra/__init__.py infra/
COPY infra/images infra/images
COPY control control
RUN python -m clickhouse_byoc.infra.images.contents /app --cloud ${CLOUD} --architecture ${TARGETARCH} --shown-at /app
# The base has no bytecode for the standard library.
RUN library=$(python -c 'import sysconfig; print(sysconfig.get_path("stdlib"))') \
 && python -m compileall -q -f --invalidation-mode unchecked-hash -x '/(ensurepip|idlelib|site-packages|tkinter|turtledemo)/' "$library" \
 && mkdir /bytecode && find "$library" -name '*.pyc' -not -path '*/site-packages/*' -exec cp --parents -t /bytecode {} +

FROM ${BASE}
ARG VERSION=0.5.0
ARG CLOUD=aws
COPY --from=contents /bytecode /
COPY --from=contents /app /app
ENV PYTHONPATH=/app PYTHONDONTWRITEBYTECODE=1 PYTHONUNBUFFERED=1 CLOUD=${CLOUD}
LABEL org.opencontainers.image.title=clickhouse-byoc-control org.opencontainers.image.version=${VERSION}
USER 10001:10001
HEALTHCHECK CMD ["python", "-m", "control.telemetry.health"]
CMD ["python", "-m", "control.controller"]
