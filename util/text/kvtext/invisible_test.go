package kvtext

import "testing"

func TestQuoteShowsInvisibleCharacters(t *testing.T) {
	for text, want := range map[string]string{
		"co\u00adop":    `"co\u00adop"`,
		"a\u200bb":      `"a\u200bb"`,
		"\ufeffa\u2060": `"\ufeffa\u2060"`,
		"a\u200d":       `"a\u200d"`,
		"\u200ca":       `"\u200ca"`,
		"a\u200d\xff":   `"a\u200d\xff"`,
		"a\U000e0067":   `"a\U000e0067"`,
		"\u3164":        `"\u3164"`,
	} {
		if got := Quote(text); got != want || Escape(got) != got {
			t.Errorf("%+q is quoted as %s, want %s", text, got, want)
		}
	}
	const england = "🏴\U000e0067\U000e0062\U000e0065\U000e006e\U000e0067\U000e007f"
	for _, text := range []string{"علی\u200cرضا", "क्\u200dष", "👩🏽\u200d🚀", "❤\ufe0f\u200d🔥", england} {
		if got := Quote(text); got != text {
			t.Errorf("%+q is quoted as %+q", text, got)
		}
	}
}

func TestInputKeepsInvisibleCharacters(t *testing.T) {
	const line = "PUT co\u00adop\t'\u200b'"
	if got := EscapeExceptTabs(line); got != line {
		t.Errorf("the line has become %+q", got)
	}
}
