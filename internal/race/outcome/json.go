package outcome

import (
	"encoding/json"
	"fmt"
	"strings"
)

// mapFields returns a JSON object or array in a canonical form, with each string and number replaced
// by the result of f, which sees the other values too. A path such as .items[].price stands for all elements
// of an array. ok is false for any other text.
func mapFields(text string, f func(path, value string) string) (mapped string, ok bool) {
	text = strings.TrimSpace(text)
	if text == "" || text[0] != '{' && text[0] != '[' || !json.Valid([]byte(text)) {
		return "", false
	}
	var document any
	decoder := json.NewDecoder(strings.NewReader(text))
	decoder.UseNumber()
	_ = decoder.Decode(&document) // it is valid
	var b strings.Builder
	encoder := json.NewEncoder(&b)
	encoder.SetEscapeHTML(false)
	_ = encoder.Encode(mapNode(document, "", f))
	return strings.TrimSpace(b.String()), true
}

func mapNode(node any, path string, f func(path, value string) string) any {
	switch node := node.(type) {
	case map[string]any:
		for key, child := range node {
			node[key] = mapNode(child, path+"."+key, f)
		}
	case []any:
		for i, child := range node {
			node[i] = mapNode(child, path+"[]", f)
		}
	case string:
		return f(path, node)
	case json.Number:
		if text := f(path, node.String()); text != node.String() {
			return text
		}
	default: // a Boolean or null
		f(path, fmt.Sprint(node))
	}
	return node
}
