-- A home is numbered before newer rows of its subscriptions.
UPDATE feed_pending SET rank = 3 WHERE kind = 'home' AND rank = 4
