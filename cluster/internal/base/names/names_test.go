package names

import "testing"

func TestNewNamesCanBeRead(t *testing.T) {
	for name, allowed := range map[string]bool{
		"harbor": true, "港": true, "👩\u200d🌾": true, "می\u200cخانه": true, "נמל\u200f": true,
		"\u200b": false, "\u3164": false, "\u2800\ufe0f": false, "a\u2028b": false, "a\u202eb": false, "\u2067a": false,
	} {
		if normal, err := Normalize(name); err != nil || (CheckNew(normal) == nil) != allowed {
			t.Errorf("%+q: %v, %v", name, err, CheckNew(normal))
		}
	}
}
