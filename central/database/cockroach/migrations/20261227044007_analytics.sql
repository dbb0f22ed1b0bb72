-- Its views are a public interface (docs/sql.md): add columns at the end, and never rename or remove one.
CREATE SCHEMA IF NOT EXISTS analytics
