# An image that runs `meridian up`. See docs/start/install.md.

ARG GO_IMAGE=golang:1.26-bookworm
ARG BASE_IMAGE=debian:bookworm-slim

FROM $GO_IMAGE AS build
WORKDIR /src
COPY go.mod go.sum ./
RUN go mod download
COPY . .
RUN make install DESTDIR=/out PREFIX=/usr/local

# The embedded database opens only with the PostgreSQL major version that created it,
# so the version is fixed here.
FROM $BASE_IMAGE
RUN apt-get update \
    && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends ca-certificates postgresql-common \
    && mkdir -p /etc/postgresql-common/createcluster.d \
    && echo 'create_main_cluster = false' > /etc/postgresql-common/createcluster.d/meridian.conf \
    && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends postgresql-15 \
    && rm -rf /var/lib/apt/lists/* \
    && useradd --uid 10001 --user-group --home-dir /var/lib/meridian --shell /usr/sbin/nologin meridian \
    && install -d -o meridian -g meridian -m 0700 /var/lib/meridian
COPY --from=build /out/ /

USER 10001:10001
ENV MERIDIAN_DIR=/var/lib/meridian
VOLUME /var/lib/meridian
EXPOSE 1812/udp 1813/udp 3868/tcp 5868/tcp
ENTRYPOINT ["meridian"]
CMD ["up", "--dir", "/var/lib/meridian", "--radius", "0.0.0.0"]
