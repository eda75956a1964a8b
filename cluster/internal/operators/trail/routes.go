package trail

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/base/httpapi"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/storage/store"
)

var errNoStore = httpapi.NewProblem(http.StatusNotFound, "no-store",
	"the audit trail is only in the log, because the node has no store (see --store)")

// Routes are the operations of the admin API about the trail. If t is nil, they only say that they need a store.
func (t *Trail) Routes() []admin.Route {
	list := admin.Op("listAudit", "GET /v1/audit", http.StatusOK, "List operators' changes, newest first", t.list).
		Fails(vocab.ErrUnreachable)
	if t == nil {
		list = list.Disabled(errNoStore)
	}
	return []admin.Route{list}
}

type listIn struct {
	Player string `query:"player" max:"64" pattern:"^[!-~]*$" doc:"any id of the player"`
	Match  string `query:"match" max:"64" pattern:"^[!-~]*$" doc:"match id"`
	Who    string `query:"who" max:"254" doc:"an operator's name"`
	After  string `query:"after" pattern:"^([0-9]{1,18}-[0-9A-Z]{1,64})?$" doc:"cursor: next of the previous page"`
	Limit  int    `query:"limit" min:"1" max:"100" default:"20"`
}

type auditEntry struct {
	ID        string    `json:"entry_id"`
	Time      time.Time `json:"time"`
	Who       string    `json:"who" doc:"the operator's name; empty for the shared admin key, or without a key"`
	Role      string    `json:"role" doc:"that they had then"`
	From      string    `json:"from" doc:"their address"`
	Operation string    `json:"operation" doc:"its operationId"`
	Path      string    `json:"path" doc:"of the request; empty after the player's deletion"`
	Match     string    `json:"match_id"`
	Player    string    `json:"player_id" doc:"a change to several has an entry for each; empty after their deletion"`
	Reason    string    `json:"reason" doc:"from the header Overtime-Reason; empty after the player's deletion"`
	Body      string    `json:"body" doc:"up to 1 KiB of the request's, as text; empty after the player's deletion"`
	Status    int       `json:"status" doc:"of the response; 0 while the operation runs, or if its node was lost"`
}

type auditList struct {
	Entries []auditEntry `json:"entries"`
	Next    string       `json:"next,omitempty" doc:"cursor of the next page: pass it as after"`
}

func (t *Trail) list(c *admin.Call, in listIn) (auditList, error) {
	out := auditList{Entries: []auditEntry{}}
	if !utf8.ValidString(in.Who) || strings.ContainsFunc(in.Who, unicode.IsControl) {
		return out, nil // no name is like that, and PostgreSQL would refuse it
	}
	limit := cmp.Or(in.Limit, 20)
	q := store.AuditQuery{Who: in.Who, Match: in.Match, Limit: limit + 1}
	if in.Player != "" {
		t.players.TryLoad(c, in.Player)
		q.Players = t.players.Related(in.Player)
	}
	if created, id, ok := strings.Cut(in.After, "-"); ok {
		q.AfterID = id
		q.AfterTime, _ = strconv.ParseInt(created, 10, 64) // it has passed the pattern
	}
	t.Flush(c) // so that callers find the outcome of their last change
	var list []store.AuditEntry
	err := t.db.Read(c, func(ctx context.Context) (err error) {
		list, err = t.db.Store.Audit(ctx, q)
		return err
	})
	if len(list) > limit {
		list, out.Next = list[:limit], fmt.Sprintf("%d-%s", list[limit-1].Created, list[limit-1].ID)
	}
	for _, e := range list {
		out.Entries = append(out.Entries, auditEntry{
			ID: e.ID, Time: time.UnixMilli(e.Created).UTC(), Who: e.Who, Role: e.Role, From: e.From,
			Operation: e.Operation, Path: e.Path, Match: e.Match, Player: e.Player, Reason: e.Reason, Body: e.Body,
			Status: e.Status,
		})
	}
	return out, err
}
