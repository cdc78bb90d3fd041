package pgwire

import (
	"strconv"

	"conclave/sql/sqlerr"
	"conclave/util/text/lazy"
)

// This file has what only conclave's own statements need of the protocol.

var placeholder = lazy.Regexp(`\$([0-9]+)`)

// refuseParameters returns an error if the text of one of conclave's statements has a $n for one of numParams
// parameters. The statement would take that $n as text.
func refuseParameters(text string, numParams int) *sqlerr.Error {
	for _, match := range placeholder().FindAllStringSubmatch(text, -1) {
		if n, _ := strconv.Atoi(match[1]); 1 <= n && n <= numParams {
			return sqlerr.New(sqlerr.FeatureNotSupported, "conclave's own statements take no parameters, such as %s",
				match[0]).Advise("Write the value into the statement, or use a table and SQL.")
		}
	}
	return nil
}

// FlushNotices implements database.NoticeFlusher.
func (c *connection) FlushNotices() {
	c.sendNotices()
	c.flush()
}
