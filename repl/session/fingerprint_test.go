package session

import (
	"os"
	"reflect"
	"regexp"
	"testing"
)

func TestEveryFieldOfAClientIsAccountedFor(t *testing.T) {
	src, err := os.ReadFile("fingerprint.go")
	if err != nil {
		t.Fatal(err)
	}
	for _, field := range reflect.VisibleFields(reflect.TypeFor[client]()) {
		inFirstColumn := regexp.MustCompile(`(?m)^//\t(\w+, )*` + field.Name + `\b`)
		if !field.Anonymous && !inFirstColumn.Match(src) {
			t.Errorf("the table in fingerprint.go lacks %s: put it into the state of EXPLORE, or say why it "+
				"cannot change a result", field.Name)
		}
	}
}
