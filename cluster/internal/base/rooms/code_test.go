package rooms

import "testing"

func TestParse(t *testing.T) {
	for _, text := range []string{
		"K7QM5X", "k7q-m5x", " k7q m5x\r\n", "K7QMSX", "K7Q\u2013M5X\u200b", "\ufeff\"K7QM5X\".", "#k7qm5x",
		"Ｋ７Ｑー\u3000ｍ５ｘ",
		"К7QМ5Х", "rk7qm5xabcdefghij", "https://example.com/play?name=a&match=rk7qm5xabcdefghij#top", "k7qm5x?",
		"K۷QM۵X", "K٧QM٥X", "K७QM५X", "Ready? https://example.com/?match=rk7qm5xabcdefghij come and play",
		"(https://example.com/?match=rk7qm5xabcdefghij).", "https://example.com/?match=rk7qm5xabcdefghij来玩",
		"join me: k7q-m5x, now!", "https://example.com/room/K7QM5X", "code=K7QM5X",
	} {
		if got := Parse(text); got != "K7QM5X" {
			t.Errorf("Parse(%q) = %q", text, got)
		}
	}
	for _, text := range []string{"", "K7QM5", "K7QM5XX", "K7AM5X", "K7QM0X", "mk7qm5xabcdefghij",
		"https://example.com/?match=", "K7QM5X or K7QM5C", "come and play"} {
		if got := Parse(text); got != "" {
			t.Errorf("Parse(%q) = %q", text, got)
		}
	}
}

func TestNewID(t *testing.T) {
	used := map[rune]bool{}
	for range 200 {
		id := NewID()
		code := Code(id)
		if code == "" || Parse(code) != code || id[:7] != Prefix(code) {
			t.Fatalf("id %s has code %q", id, code)
		}
		for _, r := range code {
			used[r] = true
		}
	}
	if len(used) != len(alphabet) {
		t.Errorf("codes use %d of %d characters", len(used), len(alphabet))
	}
}

func FuzzParse(f *testing.F) {
	for _, text := range []string{"k7q-m5x", "K۷QM۵X", "see https://a/?match=rk7qm5xabcdefghij#x now", "?match=%zz"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if code := Parse(text); code != "" && (!valid(code) || Parse(code) != code) {
			t.Errorf("Parse(%q) = %q", text, code)
		}
	})
}
