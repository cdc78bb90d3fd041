// Package flagvalue has the functions for flag.Func that several commands share.
package flagvalue

import (
	"errors"
	"strconv"
	"time"
)

// Duration sets a positive duration. A number without a unit means seconds.
func Duration(d *time.Duration) func(string) error {
	return func(v string) (err error) {
		if _, err := strconv.ParseFloat(v, 64); err == nil {
			v += "s"
		}
		*d, err = time.ParseDuration(v)
		if err != nil || *d <= 0 {
			return errors.New("takes a positive duration, such as 30s or 5m")
		}
		return nil
	}
}

// List appends each value of a repeatable flag.
func List(values *[]string) func(string) error {
	return func(v string) error {
		*values = append(*values, v)
		return nil
	}
}
