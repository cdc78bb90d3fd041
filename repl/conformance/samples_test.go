package conformance

// sample is a statement that changes one key.
type sample struct {
	// statement is in canonical form, with $key in place of the key.
	statement string
	// before is the key's value before the statement, and after its value afterwards. They must differ.
	// NIL means no value.
	before, after string
	// returns is the value that the statement returns, or "" if it does not read the key.
	returns string
	// rejects is a value of the key at which the statement fails, or "" if there is none.
	rejects string
	// except has the features that the statement lacks, each with the reason.
	except map[string]string
}

// samples has, by keyword, a sample of each statement that writes a key.
var samples = map[string]sample{
	"PUT":    {statement: `PUT $key "a b"`, before: "5", after: "a b"},
	"DELETE": {statement: "DELETE $key", before: "5", after: "NIL"},
	"CPUT":   {statement: `CPUT $key 5 "a b"`, before: "5", after: "a b", returns: "a b", rejects: "6"},
	"INCR":   {statement: "INCR $key 2", before: "5", after: "7", returns: "7", rejects: "five"},
	"MSET": {statement: "MSET $key 7", before: "5", after: "7", except: map[string]string{
		"table of operations": "it runs as several PUTs",
		"DO":                  "a step joins its writes with &",
		"WHEN":                "a service joins its writes with &",
	}},
	"IMPORT": {statement: `IMPORT x.csv HEADER OFF DATA $key,7`, before: "5", after: "7", except: map[string]string{
		"table of operations": "it runs as several PUTs",
		"DO":                  "it can read a file",
		"WHEN":                "it can read a file",
		"EXPLORE":             "it can read a file",
		"serve":               "it can read a file",
		"transaction ID":      "its first argument is a file",
		"warning of spelling": "its keys are data",
	}},
}
