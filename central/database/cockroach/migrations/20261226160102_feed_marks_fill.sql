INSERT INTO feed_marks (region, sent, diverged) SELECT region, last, false FROM feed_heads ON CONFLICT (region) DO NOTHING
