package progress

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/base/httpapi"
	"github.com/overtime-server/overtime/cluster/internal/base/names"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/storage/progress/grants"
	"github.com/overtime-server/overtime/cluster/internal/storage/rehearsal"
	"github.com/overtime-server/overtime/cluster/internal/storage/store"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
)

// This file has the operations of the admin API with which support repairs a player's progress.

// maxEvictions bounds the seats that one correction of a save ends.
const maxEvictions = 8

var (
	errNoGrant     = httpapi.NewProblem(http.StatusNotFound, "no-such-grant", "no such grant waits for this player")
	errSaveChanged = httpapi.NewProblem(http.StatusConflict, "save-changed", "the save has changed since it was read")
)

func errSeated(match string) error {
	return httpapi.NewProblem(http.StatusConflict, "save-held",
		"the player has a seat in "+match+": send a grant, or evict the player first")
}

func (s *Service) supportRoutes() []admin.Route {
	const ok, player = http.StatusOK, " /v1/players/{id}"
	noPlayer := grants.Refusal(store.NoPlayer)
	return []admin.Route{
		admin.Op("listGrantKinds", "GET /v1/grant-kinds", ok, "List the kinds of grants that the games accept",
			s.listGrantKinds),
		admin.Op("sendGrant", "POST"+player+"/grants", http.StatusCreated, "Give a player a grant", s.sendGrant).
			Fails(noPlayer, grants.Refusal(store.NoKind), grants.Refusal(store.TooMany), vocab.ErrKeyReused),
		admin.Op("cancelGrant", "DELETE"+player+"/grants/{grant}", http.StatusNoContent, "Cancel a grant that waits",
			s.cancelGrant).Fails(errNoGrant),
		admin.Op("correctSave", "POST"+player+"/saves/{save}", ok, "Replace a player's save, if it is unchanged",
			s.correctSave).Fails(noPlayer, errSaveChanged, errSeated("")),
	}
}

type place struct {
	Match    string `json:"match_id"`
	Game     string `json:"game"`
	Name     string `json:"name,omitempty" doc:"of a world"`
	World    bool   `json:"world"`
	Sleeping bool   `json:"sleeping"`
}

// places wakes no match.
func (s *Service) places(ctx context.Context, player string) []place {
	list := []place{}
	for _, seat := range s.host.Whereabouts(ctx, host.PlayerQuery{Player: player, Seats: true}).Seats {
		x := place{Match: seat.Match, Game: seat.Game, World: names.IsWorld(seat.Match)}
		if x.Sleeping = s.router.Sleeps(ctx, seat.Match); x.World {
			x.Name = s.cfg.WorldName(ctx, seat.Game, seat.Match)
		}
		list = append(list, x)
	}
	return list
}

// flushSeats has a player's running matches write their saves, as far as they answer.
func (s *Service) flushSeats(ctx context.Context, player string, places []place) {
	ctx, cancel := context.WithTimeout(ctx, peers.CallTime)
	defer cancel()
	var flushed []string
	for _, x := range places {
		def, err := s.host.Games().Find(x.Game)
		if name := host.SaveName(def); err == nil && def.Saves && !x.Sleeping && !slices.Contains(flushed, name) {
			flushed = append(flushed, name)
		}
	}
	_ = s.Saves.Flush(ctx, player, flushed...)
}

type saveRecord struct {
	JSON     json.RawMessage `json:"json,omitempty" doc:"the save, if it is JSON"`
	Revision string          `json:"revision" doc:"changes with the save; a correction has to name it"`
}

func recordOf(save []byte) (x saveRecord) {
	if json.Valid(save) {
		x.JSON = save
	}
	if len(save) > 0 {
		x.Revision = fmt.Sprintf("%.12x", sha256.Sum256(save))
	}
	return x
}

type grantRecord struct {
	ID   string          `json:"grant_id"`
	Kind string          `json:"kind"`
	Save string          `json:"save" doc:"name of the save that gets it"`
	Data json.RawMessage `json:"data,omitempty" doc:"left out if it is not JSON"`
	Sent time.Time       `json:"sent"`

	Delivered time.Time `json:"delivered,omitzero" doc:"when a save with its effect was stored"`
	Declined  string    `json:"declined,omitempty" doc:"why a waiting grant was last not accepted"`
}

func (s *Service) waitingGrants(ctx context.Context, player string) ([]grantRecord, error) {
	list, err := s.listGrants(ctx, player, s.DB.Store.GrantsOf)
	if err != nil || len(list) == 0 {
		return list, err
	}
	var reasons map[int64]string
	err = s.DB.Read(ctx, func(ctx context.Context) (err error) {
		reasons, err = s.DB.Store.Declines(ctx, player)
		return err
	})
	for i, g := range list {
		id, _ := strconv.ParseInt(g.ID, 10, 64) // listGrants has formatted it
		list[i].Declined = reasons[id]
		if _, save := s.Grants.Kind(g.Kind); save == "" {
			list[i].Declined = "no game of this version accepts its kind"
		}
	}
	return list, err
}

func (s *Service) listGrants(ctx context.Context, player string,
	query func(context.Context, string) ([]store.Grant, error)) ([]grantRecord, error) {
	var found []store.Grant
	err := s.DB.Read(ctx, func(ctx context.Context) (err error) {
		found, err = query(ctx, player)
		return err
	})
	list := []grantRecord{}
	for _, g := range found {
		list = append(list, grantRecord{ID: strconv.FormatInt(g.ID, 10), Kind: g.Kind, Save: g.Game,
			Data: recordOf(g.Data).JSON, Sent: g.Sent, Delivered: g.Delivered})
	}
	return list, err
}

type grantKindRecord struct {
	Kind    string          `json:"kind"`
	Save    string          `json:"save" doc:"name of the save that gets it"`
	Games   []string        `json:"games" doc:"that accept it"`
	Example json.RawMessage `json:"example,omitempty" doc:"data with all fields"`

	Choices map[string][]string `json:"choices,omitempty" doc:"values of enums, by a path such as .items[].slot"`
}

type grantKindList struct {
	Kinds []grantKindRecord `json:"kinds" doc:"sorted by name"`
}

func (s *Service) listGrantKinds(*admin.Call, struct{}) (grantKindList, error) {
	list := []grantKindRecord{}
	for _, def := range s.host.Games() {
		for _, kind := range def.Grants {
			k, found := slices.BinarySearchFunc(list, kind.Name, func(x grantKindRecord, name string) int {
				return strings.Compare(x.Kind, name)
			})
			if !found {
				list = slices.Insert(list, k, grantKindRecord{Kind: kind.Name, Save: host.SaveName(def),
					Example: recordOf(kind.Example).JSON, Choices: kind.Choices})
			}
			list[k].Games = append(list[k].Games, def.Name)
		}
	}
	return grantKindList{list}, nil
}

type grantSpec struct {
	Kind string          `json:"kind" need:"yes" min:"1" max:"32"`
	Data json.RawMessage `json:"data" need:"yes" doc:"any JSON up to 4 KiB that fits the kind"`
}

type sendGrantIn struct {
	ID     string    `path:"id" min:"1" max:"64" pattern:"^[!-~]+$" doc:"player id"`
	Key    string    `header:"Idempotency-Key" need:"yes" min:"1" max:"255" doc:"a retry with it gives nothing more"`
	Reason string    `header:"Overtime-Reason" need:"yes" min:"1" doc:"why, for the log; may be percent-encoded"`
	Body   grantSpec `body:"required"`
}

type sentGrant struct {
	ID string `json:"grant_id"`
}

func compact(data []byte) []byte {
	var b bytes.Buffer
	_ = json.Compact(&b, data) // it is from a request that has been decoded
	return b.Bytes()
}

func (s *Service) sendGrant(c *admin.Call, in sendGrantIn) (sentGrant, error) {
	g := game.Grant{Kind: in.Body.Kind, To: in.ID, Data: compact(in.Body.Data)}
	if kind, _ := s.Grants.Kind(g.Kind); kind.Check != nil {
		if err := kind.Check(g.Data); err != nil {
			return sentGrant{}, invalid("data does not fit the kind %s: %v", g.Kind, err)
		}
	}
	id, err := s.Grants.Give(c, g, in.Key)
	if err == nil {
		s.cfg.Log.Info("grant sent by support", "player", g.To, "grant", id, "kind", g.Kind, "data", string(g.Data))
	}
	return sentGrant{strconv.FormatInt(id, 10)}, err
}

type cancelGrantIn struct {
	ID     string `path:"id" min:"1" max:"64" pattern:"^[!-~]+$" doc:"player id"`
	Grant  string `path:"grant" min:"1" max:"19" doc:"grant id"`
	Reason string `header:"Overtime-Reason" need:"yes" min:"1" doc:"why, for the log; may be percent-encoded"`
}

func (s *Service) cancelGrant(c *admin.Call, in cancelGrantIn) (out admin.Nothing, err error) {
	id, _ := strconv.ParseInt(in.Grant, 10, 64) // no grant has the id 0
	player := s.Saves.Owner(c, in.ID)
	s.flushSeats(c, player, s.places(c, player)) // a match may have accepted it
	var cancelled *store.Grant
	err = s.DB.Write(c, func(ctx context.Context) (err error) {
		cancelled, err = s.DB.Store.CancelGrant(ctx, player, id)
		return err
	})
	if err != nil || cancelled == nil {
		return out, cmp.Or(err, error(errNoGrant))
	}
	s.cfg.Log.Info("grant cancelled by support", "player", player, "grant", id, "kind", cancelled.Kind,
		"data", string(cancelled.Data))
	return out, nil
}

type saveCorrection struct {
	JSON     json.RawMessage `json:"json" need:"yes" doc:"the whole new save"`
	Revision string          `json:"revision" need:"yes" max:"64" doc:"as it was read; empty: there is no save"`
	Evict    bool            `json:"evict" doc:"first remove the player from the matches that have the save"`
}

type correctSaveIn struct {
	ID     string         `path:"id" min:"1" max:"64" pattern:"^[!-~]+$" doc:"player id"`
	Save   string         `path:"save" min:"1" max:"64" doc:"name of the save"`
	Reason string         `header:"Overtime-Reason" need:"yes" min:"1" doc:"why, for the log; may be percent-encoded"`
	Body   saveCorrection `body:"required"`
}

func (s *Service) correctSave(c *admin.Call, in correctSaveIn) (out saveRecord, err error) {
	save := compact(in.Body.JSON)
	limit, err := s.Saves.SaveLimit(in.Save)
	if err != nil {
		return out, invalid("%v", err)
	}
	if len(save) > limit {
		return out, invalid("the save has %d bytes, the maximum is %d", len(save), limit)
	}
	player := s.Saves.Owner(c, in.ID)
	if p, err := s.Profile(c, player); err != nil || p.Seen.IsZero() {
		return out, cmp.Or(err, error(grants.Refusal(store.NoPlayer)))
	}
	stored, writer, err := s.Saves.Stored(c, player, in.Save)
	if _, note := journal.SplitNote(stored); len(journal.AddNote(save, note)) <= limit {
		save = journal.AddNote(save, note) // the correction has the same names
	}
	if err == nil {
		err = s.checkSave(in.Save, save, writer > 0)
	}
	replaced := save
	change := func(old []byte, _ int) ([]byte, error) {
		if recordOf(old).Revision != in.Body.Revision && !bytes.Equal(old, save) { // the latter is a retry
			return nil, errSaveChanged
		}
		replaced = old
		return save, nil
	}
	for evictions := 0; err == nil; evictions++ {
		var holder string
		if holder, err = s.Saves.UpdateSave(c, player, in.Save, change); holder == "" {
			break
		}
		if !in.Body.Evict || evictions == maxEvictions {
			return out, errSeated(s.describe(c, player, holder))
		}
		err = s.Saves.Evict(c, holder, player)
	}
	if err == nil && !bytes.Equal(replaced, save) {
		s.cfg.Log.Info("save corrected by support", "player", player, "save", in.Save, "old", string(replaced),
			"new", string(save))
	}
	return recordOf(save), err
}

// describe names a match in which a player has a seat.
func (s *Service) describe(ctx context.Context, player, match string) string {
	for _, x := range s.places(ctx, player) {
		if x.Match == match && x.Name != "" {
			return fmt.Sprintf("world %q (%s)", x.Name, match)
		}
	}
	return "match " + match
}

// checkSave returns an vocab.ErrInvalid if a save does not fit the type that a game on structs has for it.
// A save of a later version may have more members.
func (s *Service) checkSave(name string, save []byte, later bool) error {
	for _, def := range s.host.Games() {
		if !def.Saves || host.SaveName(def) != name {
			continue
		}
		switch losses, err := rehearsal.SaveLosses(def, save); {
		case err != nil:
			return invalid("the save does not fit the type of game %s: %v", def.Name, err)
		case len(losses) > 0 && !later:
			return invalid("the save does not fit the type of game %s, in which %s", def.Name, losses[0])
		}
	}
	return nil
}

func invalid(format string, args ...any) error {
	return fmt.Errorf("%w: %s", vocab.ErrInvalid, fmt.Sprintf(format, args...))
}
