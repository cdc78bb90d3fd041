package lang

import (
	"math/big"
	"strings"
)

// collectionCommands are the common commands of Redis for hashes, lists, sets and sorted sets. Some are
// one letter away from a statement that does something else: HDEL m title is not DEL m title.
var collectionCommands = strings.Fields(`
	HSET HSETNX HMSET HGET HMGET HGETALL HDEL HEXISTS HINCRBY HKEYS HVALS HLEN HSCAN
	LPUSH RPUSH LPOP RPOP LRANGE LINDEX LSET LREM LLEN
	SADD SREM SPOP SMEMBERS SISMEMBER SCARD
	ZADD ZREM ZRANGE ZREVRANGE ZSCORE ZRANK ZINCRBY ZCARD ZSCAN`)

// noCollections is the advice for collectionCommands.
const noCollections = "a value is plain text, not a hash, a list or a set"

// incrReader returns a parser for INCRBY, DECR or DECRBY. hasAmount is true if a number follows the
// key.
func incrReader(sign int64, hasAmount bool) func(c *cursor) Stmt {
	return func(c *cursor) Stmt {
		st := Incr{Key: c.text(aKey), HasBy: true}
		by := big.NewInt(1)
		if hasAmount {
			st.By = c.num(aNumber)
			if c.err != nil || sign > 0 || st.By.Over {
				return st
			}
			by.SetInt64(st.By.V)
		}
		// Parse the negated amount again, so that it gets its text and an overflow is detected.
		negative := cursor{toks: append(wordsAt(Pos{}, by.Neg(by).String()), token{})}
		st.By = negative.num(aNumber)
		return st
	}
}

// readKeys parses the pattern of KEYS into a SCAN.
func readKeys(c *cursor) Stmt {
	at := c.peek().pos
	prefix, star := strings.CutSuffix(c.text(&arg{description: "* or a prefix followed by *"}), "*")
	if !star || strings.ContainsAny(prefix, `*?[\`) {
		c.failf(at, "KEYS accepts * or a prefix followed by *: SCAN from to reads any range of keys")
	}
	return Scan{IsPrefix: prefix != "", Prefix: prefix}
}
