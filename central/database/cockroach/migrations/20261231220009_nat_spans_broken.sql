-- The IP lookup asks whether any NAT events of a time were lost.
CREATE INDEX IF NOT EXISTS nat_spans_broken ON nat_spans (region, to_at) WHERE NOT unbroken
