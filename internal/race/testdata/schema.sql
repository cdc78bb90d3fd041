CREATE TABLE accounts (id int PRIMARY KEY, balance int NOT NULL, version int NOT NULL DEFAULT 0);
INSERT INTO accounts VALUES (1, 100), (2, 100);

CREATE TABLE orders (
    id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
    account int REFERENCES accounts,
    token uuid DEFAULT gen_random_uuid(),
    created timestamptz DEFAULT now()
);
CREATE TABLE lines (id serial PRIMARY KEY, order_id int REFERENCES orders ON DELETE CASCADE);

-- It has no primary key, and refers to orders without a foreign key.
CREATE TABLE log (entry text);
INSERT INTO log VALUES ('start');

CREATE TABLE mutex (name text PRIMARY KEY);

CREATE TABLE jobs (id int PRIMARY KEY, worker text);
INSERT INTO jobs VALUES (1), (2);

CREATE TABLE profiles (id int PRIMARY KEY, paid_until timestamptz, cart jsonb, session text, updated_at timestamptz);
INSERT INTO profiles VALUES (1, NULL, '{"items": []}', 'start', '2020-01-01'), (2, NULL, NULL, 'start', NULL);

CREATE TABLE marbles (id int PRIMARY KEY, colour text);
INSERT INTO marbles VALUES (1, 'black'), (2, 'white');
