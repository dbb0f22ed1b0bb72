# Patroni for the centre's database, the same on each of three machines. docs/admin/high-availability.md has the steps.
# A machine's name, addresses, passwords and PostgreSQL version come from the variables in patroni.env.
scope: meridian

etcd3:
  protocol: https
  username: patroni
  cacert: /etc/patroni/tls/ca.crt
  cert: /etc/patroni/tls/machine.crt
  key: /etc/patroni/tls/machine.key

bootstrap:
  # These are copied to etcd when the cluster is created. Change them later with patronictl edit-config.
  dcs:
    # A dead primary is replaced when its lease ends. 20 seconds is the least that Patroni takes.
    ttl: 20
    loop_wait: 2
    retry_timeout: 8
    primary_start_timeout: 0
    # A commit is acknowledged only when a standby has it, and only that standby is promoted.
    synchronous_mode: true
    synchronous_mode_strict: true
    postgresql:
      use_pg_rewind: true
      parameters:
        max_connections: 200
        shared_buffers: 512MB # a quarter of the machine's memory is better
        max_wal_size: 2GB
        wal_keep_size: 1GB
        max_slot_wal_keep_size: 20GB
        max_pred_locks_per_transaction: 1024
        max_pred_locks_per_relation: 10000
        max_pred_locks_per_page: 64
  initdb:
    - encoding: UTF8
    - locale: C
    - data-checksums

postgresql:
  authentication:
    superuser:
      username: postgres
    replication:
      username: replicator
  parameters:
    unix_socket_directories: ''
  # samenet admits the networks that this machine is directly connected to. Add those of the centre's servers.
  pg_hba:
    - host all all samenet scram-sha-256
    - host replication replicator samenet scram-sha-256

# A watchdog resets a machine whose Patroni hangs, before another one is promoted.
watchdog:
  mode: automatic
