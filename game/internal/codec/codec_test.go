package codec

import (
	"bytes"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game/journal"
)

func TestReaderYieldsZerosAfterAFailure(t *testing.T) {
	b := append(AppendText(nil, "abc"), Flags(false, true))
	for n := range len(b) + 1 {
		r := NewReader(b[:n])
		var first, second bool
		text := r.Text()
		r.Flags(&first, &second)
		if whole := n == len(b); r.Failed() == whole || first || second != whole || (text == "abc") != (n >= 7) {
			t.Errorf("%d bytes: %q, %v, %v, failed %v", n, text, first, second, r.Failed())
		}
	}
}

func TestSavesKeepTheirMarksInEveryLayout(t *testing.T) {
	marked := string(journal.Marks{Version: 2}.Attach([]byte(`{"n":"` + strings.Repeat("x", 100) + `"}`)))
	for _, l := range []Layout{
		{Format: journal.Format7}, {Format: journal.Format8}, {Format: journal.Format8, Table: &SaveTable{}},
	} {
		var cache SaveCache
		var b []byte
		if l.Table != nil {
			l.Table.Begin()
			l.ListSave(&cache, marked)
			b = l.Table.Append(nil)
		}
		b = l.AppendSave(b, &cache, marked)
		r := NewReader(CopyState(nil, b))
		if l.Table != nil && (!l.Table.Load(&r) || !bytes.Equal(CutTable(b), r.Rest())) {
			t.Fatal("the table does not load")
		}
		if got := l.LoadSave(&r); got != marked || r.Failed() || r.Len() > 0 {
			t.Errorf("format %d: %q", l.Format, got)
		}
	}
}
