# A one-machine installation. See docs/start/install.md.
name: meridian

services:
  meridian:
    build: .
    image: meridian
    command:
      - up
      - --dir=/var/lib/meridian
      # Empty values keep those of the previous run, or give EUR and UTC.
      - --currency=${CURRENCY:-}
      - --zone=${ZONE:-}
      - --radius=0.0.0.0
    # A NAS is recognised by its source address, which published ports may rewrite.
    network_mode: host
    volumes:
      - data:/var/lib/meridian
    init: true
    restart: unless-stopped
    stop_grace_period: 2m
    shm_size: 256m

volumes:
  data:
