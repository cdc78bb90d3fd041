CREATE MATERIALIZED VIEW totals AS SELECT sum(balance) FROM accounts;
CREATE MATERIALIZED VIEW later AS SELECT * FROM totals WITH NO DATA;

CREATE FUNCTION log_once() RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    IF NOT EXISTS (SELECT FROM log WHERE entry = 'once') THEN
        INSERT INTO log VALUES ('once');
    END IF;
END $$;

CREATE PROCEDURE log_at_most_once() LANGUAGE plpgsql AS 'BEGIN PERFORM log_once(); END';
CREATE PROCEDURE log_and_commit() LANGUAGE plpgsql AS $$ BEGIN INSERT INTO log VALUES ('each'); COMMIT; END $$;

CREATE FUNCTION allow_three() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    RETURN CASE WHEN (SELECT count(*) FROM jobs) < 3 THEN NEW END;
END $$;
CREATE TRIGGER allow_three BEFORE INSERT ON jobs FOR EACH ROW EXECUTE FUNCTION allow_three();
