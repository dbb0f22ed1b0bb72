-- The views through which a feature reads the tables of another.
CREATE SCHEMA IF NOT EXISTS published
