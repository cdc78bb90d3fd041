package svg

import (
	"encoding/xml"
	"testing"
)

func TestTextAndAttributesAreEscaped(t *testing.T) {
	const hostile = `"/><script>a && b</script>`
	var inner, c Canvas
	inner.Text(1, 2, hostile, Fill(hostile))
	c.Path(hostile, "")
	c.Group(&inner, Bold)
	var got struct {
		Title string `xml:"title"`
		Path  struct {
			Data string `xml:"d,attr"`
		} `xml:"path"`
		Text struct {
			Fill    string `xml:"fill,attr"`
			Content string `xml:",chardata"`
		} `xml:"g>text"`
	}
	if err := xml.Unmarshal([]byte(c.Document(9, 9, hostile, "")), &got); err != nil {
		t.Fatal(err)
	}
	for i, s := range []string{got.Title, got.Path.Data, got.Text.Fill, got.Text.Content} {
		if s != hostile {
			t.Errorf("field %d parses as %q, want %q", i, s, hostile)
		}
	}
}
