package progress

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/storage/store"
)

type listBansIn struct {
	After string `query:"after" max:"64" doc:"cursor: next of the previous page"`
	Limit int    `query:"limit" min:"1" max:"1000" default:"100"`
}

type listedBan struct {
	ID   string `json:"player_id"`
	Name string `json:"name" doc:"empty if nothing is stored about the player"`
	store.Ban
}

type banPage struct {
	Bans []listedBan `json:"bans"`
	Next string      `json:"next,omitempty" doc:"cursor of the next page: pass it as after"`
}

func (s *Service) listBans(c *admin.Call, in listBansIn) (banPage, error) {
	page := banPage{Bans: []listedBan{}}
	if err := s.DB.Query(c, false, 0, s.loadBans); err != nil {
		return page, err
	}
	bans := s.bans.Load().players
	var ids []string
	for id, ban := range bans {
		owner := s.players.Owner(id)
		_, ownerBanned := bans[owner] // a guest who has signed in is listed as their account
		if id > in.After && (ban.Expires.IsZero() || time.Now().Before(ban.Expires)) && (owner == id || !ownerBanned) {
			ids = append(ids, id)
		}
	}
	slices.Sort(ids)
	if limit := cmp.Or(in.Limit, 100); len(ids) > limit {
		ids, page.Next = ids[:limit], ids[limit-1]
	}
	var names map[string]string
	err := s.DB.Read(c, func(ctx context.Context) (err error) {
		names, err = s.DB.Store.Names(ctx, ids)
		return err
	})
	for _, id := range ids {
		page.Bans = append(page.Bans, listedBan{cmp.Or(s.players.KnownAs(id, ""), id), names[id], bans[id]})
	}
	return page, err
}
