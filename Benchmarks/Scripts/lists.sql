-- PostgreSQL's tables for lists.py, from the files in the current folder. Programs/Budget/SiteLists.swift derives the same texts.
CREATE TEMPORARY TABLE numbers (id int, author int, created bigint, tags text);
CREATE TABLE users (id int, name text GENERATED ALWAYS AS ('user' || id::text) STORED, bio text DEFAULT repeat('word ', 12));
CREATE TABLE follows (follower int, author int);
CREATE TABLE favorites (reader int, article int);
\copy numbers FROM articles
\copy users (id) FROM users
\copy follows FROM follows
\copy favorites FROM favorites

CREATE TABLE articles AS
  SELECT id, author, created, string_to_array('tag' || replace(tags, ' ', ' tag'), ' ') AS tags, 'The article number ' || id AS title,
    repeat('word ', 12) AS description, repeat('word ', 100) AS body
  FROM numbers;
CREATE TABLE tagged AS SELECT unnest(tags) AS tag, id, author, created FROM articles;

ALTER TABLE users ADD PRIMARY KEY (id);
ALTER TABLE follows ADD PRIMARY KEY (follower, author);
ALTER TABLE favorites ADD PRIMARY KEY (reader, article);
ALTER TABLE articles ADD PRIMARY KEY (id) INCLUDE (created);
CREATE INDEX ON articles (created, id) INCLUDE (author);
CREATE INDEX ON articles (author, created, id);
CREATE INDEX ON tagged (tag, created, id) INCLUDE (author);
-- These are deduplicated, and so the fastest for counts.
CREATE INDEX ON articles (author);
CREATE INDEX ON tagged (tag);
CREATE INDEX ON tagged (tag, author);
CREATE INDEX ON favorites (article);

VACUUM (FREEZE, ANALYZE);
CHECKPOINT;
SET work_mem = '64MB';
SET max_parallel_workers_per_gather = 0;
