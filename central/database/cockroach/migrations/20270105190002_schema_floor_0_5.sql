INSERT INTO schema_floor (id, oldest) VALUES (1, 5) ON CONFLICT (id) DO NOTHING
