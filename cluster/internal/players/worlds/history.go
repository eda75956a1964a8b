package worlds

import (
	"cmp"
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/base/httpapi"
	"github.com/overtime-server/overtime/cluster/internal/base/names"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/matchfile"
	"github.com/overtime-server/overtime/cluster/internal/storage/durable"
	"github.com/overtime-server/overtime/cluster/internal/storage/durable/history"
)

// savesNote is in the response to each restore and import.
const savesNote = "players' saves were not restored, nor were other worlds: " +
	"what has moved between them and this world since that state can now exist twice, or not at all"

var (
	errNoEntry = httpapi.NewProblem(http.StatusNotFound, "no-such-entry", history.ErrNoEntry.Error())
	errExists  = httpapi.NewProblem(http.StatusConflict, "world-exists",
		"there is a world of this name: import under another name, or ask to replace it")
)

func errUnloadable(why error) error {
	return httpapi.NewProblem(http.StatusUnprocessableEntity, "unloadable",
		"this server cannot use that state: "+why.Error())
}

// problemOf returns the problem for an error of a history or a state.
func problemOf(err error) error {
	switch _, unloadable := errors.AsType[matchfile.Unloadable](err); {
	case errors.Is(err, history.ErrNoEntry):
		return errNoEntry
	case unloadable, errors.Is(err, history.ErrNewer):
		return errUnloadable(err)
	}
	return err
}

func (s *Service) historyRoutes() []admin.Route {
	const ok = http.StatusOK
	fails := []error{vocab.ErrNotFound, vocab.ErrUnreachable, errUnloadable(history.ErrNewer)}
	return []admin.Route{
		admin.Op("listWorldHistory", "GET /v1/worlds/{id}/history", ok,
			"List the earlier states of a world, newest first", s.history).Fails(fails...),
		admin.Op("exportWorldHistory", "GET /v1/worlds/{id}/history/{entry}/export", ok,
			"Get an earlier state of a world", s.exportEntry).Fails(fails...).Fails(errNoEntry),
		admin.Op("restoreWorld", "POST /v1/worlds/{id}/restore", ok,
			"Restore a world to an earlier state; players' saves are not restored", s.restore).
			Fails(fails...).Fails(errNoEntry, vocab.ErrFull),
		admin.Op("importWorld", "POST /v1/worlds/import", ok,
			"Create or replace a world from an export; players' saves are not restored", s.importWorld).
			Fails(fails...).Fails(errExists, vocab.ErrFull).Large(),
	}
}

type historyEntry struct {
	Entry   int       `json:"entry" doc:"its number, which rises with each entry"`
	Time    time.Time `json:"time" doc:"when this was the state of the world"`
	Reason  string    `json:"reason" enum:"periodic,version,replaced,ended" doc:"version: another version of the game then took the world over; replaced: by a restore or an import; ended: its last state"`
	Version uint32    `json:"game_version" doc:"version of the game that saved it"`
	Tick    uint32    `json:"tick"`
	Bytes   int       `json:"bytes" doc:"size of the state"`
}

type worldHistory struct {
	Entries []historyEntry `json:"entries"`
	Bytes   int            `json:"bytes" doc:"size of the whole history as it is stored"`
}

func (s *Service) history(c *admin.Call, in worldPath) (worldHistory, error) {
	entries, size, err := s.cfg.Durable.History(c, in.ID)
	out := worldHistory{[]historyEntry{}, size}
	for _, e := range entries {
		out.Entries = append(out.Entries, historyEntry{e.Number, e.Time, string(e.Reason), e.Version, e.Tick, e.Size})
	}
	return out, problemOf(err)
}

type entryPath struct {
	ID    string `path:"id" min:"1" max:"64" doc:"match id of the world"`
	Entry int    `path:"entry" min:"1" doc:"number of the entry"`
}

func (s *Service) exportEntry(c *admin.Call, in entryPath) (worldExport, error) {
	file, err := s.cfg.Durable.HistoryFile(c, in.ID, in.Entry)
	if err != nil {
		return worldExport{}, problemOf(err)
	}
	return exportOf(c, s.cfg.Durable.ReadFile(file)), nil
}

type worldRestore struct {
	Entry int `json:"entry" need:"true" min:"1" doc:"number of the entry in the world's history"`
}

type restoreIn struct {
	ID   string       `path:"id" min:"1" max:"64" doc:"match id of the world"`
	Body worldRestore `body:"required"`
}

type restoredWorld struct {
	ID   string `json:"match_id"`
	Undo int    `json:"undo_entry,omitempty" doc:"entry of the history with the state that was replaced"`
	Note string `json:"note" doc:"what was not restored"`
}

func (s *Service) restore(c *admin.Call, in restoreIn) (restoredWorld, error) {
	file, err := s.cfg.Durable.HistoryFile(c, in.ID, in.Body.Entry)
	if err != nil {
		return restoredWorld{}, problemOf(err)
	}
	ended, err := s.cfg.Durable.HasEnded(c, in.ID)
	if err != nil {
		return restoredWorld{}, err
	}
	if ended { // its id has a result, so the state becomes that of the world which has its name now
		return s.install(c, file, "", true)
	}
	to, err := s.cfg.Durable.Load(file)
	if err != nil {
		return restoredWorld{}, problemOf(err)
	}
	return s.putBack(c, in.ID, to)
}

func (s *Service) putBack(c *admin.Call, id string, to durable.Earlier) (restoredWorld, error) {
	c.Concerns(id, "")
	undo, err := s.cfg.Durable.PutBack(c, id, to)
	if err != nil {
		return restoredWorld{}, problemOf(err)
	}
	return restoredWorld{id, undo, savesNote}, s.repeatDeletions(c, id)
}

// worldImport takes a worldExport as it is.
type worldImport struct {
	File  string          `json:"file" need:"true" min:"1" doc:"base64 of a match file, as in an export"`
	World json.RawMessage `json:"world" doc:"ignored"`
	State json.RawMessage `json:"state" doc:"ignored"`
	Saved string          `json:"saved" doc:"ignored"`
}

type importIn struct {
	Name    string      `query:"name" max:"512" doc:"name of the world; default: that in the export"`
	Replace string      `query:"replace" enum:"true,false" doc:"whether a world of that name may be replaced"`
	Body    worldImport `body:"required"`
}

func (s *Service) importWorld(c *admin.Call, in importIn) (out restoredWorld, err error) {
	file, err := base64.StdEncoding.DecodeString(in.Body.File)
	if err != nil {
		return out, invalid{fmt.Errorf("file is not base64: %w", err)}
	}
	return s.install(c, file, in.Name, in.Replace == "true")
}

// install creates or replaces a world with the state in a match file. name is "" for the one in that file.
func (s *Service) install(c *admin.Call, file []byte, name string, replace bool) (out restoredWorld, err error) {
	to, err := s.cfg.Durable.Load(file)
	if err != nil {
		return out, problemOf(err)
	}
	def, _ := s.cfg.Host.Games().Find(to.Game) // it has loaded the state
	if !def.Worlds {
		return out, errUnloadable(fmt.Errorf("game %s has no worlds", def.Name))
	}
	named, err := Spec(def, cmp.Or(name, to.Name))
	if err != nil {
		return out, err
	}
	list, err := s.cfg.Durable.Worlds(c, def.Name, names.Prefix(def, named.Name), 1)
	switch exists := len(list) == 1 && names.PrefixOf(list[0].ID) == names.Prefix(def, named.Name); {
	case err != nil:
		return out, err
	case exists && !replace:
		return out, errExists
	case exists:
		return s.putBack(c, list[0].ID, to)
	}
	spec := to.Spec
	spec.Game, spec.Name, spec.Region = named.Game, named.Name, "" // the region may be one of another cluster
	if err := spec.Check(); err != nil {
		return out, err
	}
	add := func(ctx context.Context, id string, spec vocab.MatchSpec) error {
		created, err := s.cfg.Durable.ImportWorld(ctx, id, spec, to)
		if created {
			out = restoredWorld{ID: id, Note: savesNote}
		}
		return err
	}
	rec, err := s.enter(c, def, spec, unlimited, s.cfg.MaxWorlds, add)
	switch {
	case out.ID != "": // even if it cannot be woken right now
		c.Concerns(out.ID, "")
		return out, s.repeatDeletions(c, out.ID)
	case err != nil:
		return out, problemOf(err)
	case !replace: // somebody has just created it
		return out, errExists
	}
	if to, err = s.cfg.Durable.Load(file); err != nil { // add may have used the first one up
		return out, problemOf(err)
	}
	return s.putBack(c, rec.Match, to)
}
