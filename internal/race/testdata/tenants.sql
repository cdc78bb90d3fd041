-- Not even the owner sees a row without the setting, and conclave's own connection lacks it.
ALTER TABLE accounts ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
CREATE POLICY own ON accounts USING (id = current_setting('app.account')::int);
