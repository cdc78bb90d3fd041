// Package sqlite is a differential test of conclave's SQL against SQLite: both run the same random
// statements, and every result must match. It is a separate module because SQLite in pure Go takes
// longer to compile than all of conclave.
//
//	go test -C sql/sqlite                  the default number of seeds
//	go test -C sql/sqlite -seeds 5000      more
//
// The generator avoids known differences. It produces no overflow or division by zero, which SQLite
// does not treat as errors. An UPDATE of a key or unique column assigns a literal, because SQLite
// checks uniqueness row by row. SQLite's queries get an explicit ORDER BY for conclave's implicit
// order.
package sqlite
