-- The order of numbering within a class. It takes the place of feed_pending_order, which
-- servers of the build before need: that goes with the next release.
CREATE INDEX IF NOT EXISTS feed_pending_class ON feed_pending (region, class, rank, kind, version, entity)
