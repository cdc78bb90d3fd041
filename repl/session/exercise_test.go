package session_test

import _ "conclave/repl/grade" // it provides the exercises of the examples in HELP
