package inquiry

import (
	"encoding/json"
	"errors"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/disk"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
)

// storedRoster is the content of rosterFile.
type storedRoster struct {
	Folder  string             `json:"folder"`
	Others  map[string]*folder `json:"others"`
	Stopped bool               `json:"stopped,omitempty"` // the process did not crash
	Passed  []passedMatch      `json:"passed,omitempty"`
}

// passedMatch is a match that this folder took over from another one, and then ended or handed on. The previous owner
// may still have a file, and not know.
type passedMatch struct {
	Match string `json:"match"`
	Term  uint32 `json:"term"`
}

// load reads the roster of the last process, or gives the folder an id.
func (r *roster) load() {
	if r.data == "" || r.peers.Alone() {
		return
	}
	var stored storedRoster
	b, err := os.ReadFile(filepath.Join(r.data, rosterFile))
	if err == nil {
		err = json.Unmarshal(b, &stored)
	}
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		r.log.Error("cannot read the list of the cluster's data folders: starting a new one", "file", rosterFile, "err",
			err)
	}
	r.mu.Lock()
	if r.self = stored.Folder; r.self == "" {
		r.self = peers.NewID("f")
	}
	r.crashed, r.passed, r.dirty = !stored.Stopped, stored.Passed, true
	for id, f := range stored.Others {
		if f != nil {
			f.holds, f.unseen, f.until = f.Durable, true, time.Now().Add(absencePatience)
			r.folders[id] = f
		}
	}
	if os.Remove(filepath.Join(r.data, oldStopFile)) == nil {
		r.folders[oldStopFile] = &folder{holds: true, until: time.Now().Add(crashMemory)}
	}
	r.mu.Unlock()
	r.save()
}

// save writes the roster if it has changed. After a failure, maintain tries again.
func (r *roster) save() {
	r.writing.Lock()
	defer r.writing.Unlock()
	r.mu.Lock()
	if !r.dirty || r.self == "" {
		r.mu.Unlock()
		return
	}
	others := maps.Clone(r.folders)
	delete(others, oldStopFile)
	b, _ := json.Marshal(storedRoster{r.self, others, r.stopped, r.passed}) // plain data
	r.dirty = false
	r.mu.Unlock()
	if disk.ReplaceBytes(filepath.Join(r.data, rosterFile), b) != nil { // the files of matches report a failing disk
		r.mu.Lock()
		defer r.mu.Unlock()
		r.dirty = true
	}
}

// pass stores that this folder has had a match in a term. It is called before the file of the match is removed.
func (r *roster) pass(match string, term uint32) {
	if term <= 1 || r.own() == "" { // nobody had it before
		return
	}
	r.mu.Lock()
	r.passed, r.dirty = append(r.passed[max(0, len(r.passed)+1-maxPassed):], passedMatch{match, term}), true
	r.mu.Unlock()
	r.save()
}

// passedAfter reports whether this folder has had a match in a later term than the given one.
func (r *roster) passedAfter(match string, term uint32) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.ContainsFunc(r.passed, func(p passedMatch) bool { return p.Term > term && p.Match == match })
}
