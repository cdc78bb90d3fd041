package types

import _ "time/tzdata" // Windows has no time zone database that package time can read
