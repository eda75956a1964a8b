package machine

import (
	"fmt"
	"testing"
	"testing/fstest"
)

func TestChildrenCountForTheProcess(t *testing.T) {
	root := fstest.MapFS{}
	set := func(dir string, own, ended, kiB int) {
		stat := fmt.Appendf(nil, "1 (a) b) S 0 0 0 0 0 0 0 0 0 0 %d 1 %d 1 20", own-1, ended-1)
		root["proc/"+dir+"/stat"] = &fstest.MapFile{Data: stat}
		root["proc/"+dir+"/status"] = &fstest.MapFile{Data: fmt.Appendf(nil, "RssAnon:\t%d kB\nRssFile:\t9 kB\n", kiB)}
	}
	s := system{root}
	want := func(ticks, kiB float64) {
		t.Helper()
		if used, held := s.usedTime(), s.childrenMemory()/1024; used != ticks || held != kiB {
			t.Errorf("%v ticks and %v KiB, want %v and %v", used, held, ticks, kiB)
		}
	}
	set("self", 100, 5, 50)
	set("7", 20, 2, 100)
	set("8", 30, 2, 200)
	want(100, 0)

	CountChildren(func() []int { return []int{7, 8} })
	defer children.Store(nil)
	want(159, 300)

	delete(root, "proc/7/stat") // it has been waited for
	delete(root, "proc/7/status")
	set("self", 100, 27, 50)
	want(159, 200)
}
