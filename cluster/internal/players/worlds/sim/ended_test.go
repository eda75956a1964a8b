package sim

import (
	"context"
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

var finishRealm = structs.Method[struct{}, bool]{Name: "finish"}

func endedWorlds(w *simtest.RealmWorld, query string) (ids []string) {
	for _, x := range w.Operate(http.StatusOK, "GET", "/v1/worlds?ended=true"+query, nil)["worlds"].([]any) {
		ids = append(ids, x.(map[string]any)["match_id"].(string))
	}
	return ids
}

func TestSimAnEndedWorldCanBeRestored(t *testing.T) {
	ctx := context.Background()
	for name, end := range map[string]func(w *simtest.RealmWorld, id string){
		"finish": func(w *simtest.RealmWorld, id string) {
			_, _ = cluster.Invoke(ctx, w.Alive()[0].Node, id, finishRealm, struct{}{}) // the list tells
		},
		"match": func(w *simtest.RealmWorld, id string) {
			w.Operate(http.StatusNoContent, "DELETE", "/v1/matches/"+id, nil)
		},
		"reset": func(w *simtest.RealmWorld, id string) {
			w.Operate(http.StatusCreated, "POST", "/v1/worlds/"+id+"/reset", nil)
		},
	} {
		t.Run(name, func(t *testing.T) {
			simtest.Everywhere(t, func(w *simtest.RealmWorld) {
				rules := simtest.RealmRules(false)
				rules.Handlers = append(rules.Handlers, structs.Handle(finishRealm,
					func(_ *simtest.Realm, t *structs.Tick, _ struct{}) (bool, error) {
						t.Finish(nil)
						return true, nil
					}))
				w.Games = []game.Def{rules.Game()}
				w.Redeploy(time.Second)
				north, south := w.Found("north", 7), w.Found("south", 1)
				w.Stay("ga", "realm", "north")
				end(w, north)
				end(w, south)
				time.Sleep(5 * time.Second)
				if got := endedWorlds(w, "&name=north"); len(got) != 1 || got[0] != north {
					w.Fail("the ended worlds are %v, want %s", got, north)
				}
				path := "/v1/worlds/" + north
				last := w.Operate(http.StatusOK, "GET", path+"/history", nil)["entries"].([]any)[0].(map[string]any)
				restored := w.Operate(http.StatusOK, "POST", path+"/restore", map[string]any{"entry": last["entry"]})
				time.Sleep(time.Second)
				w.WantWorld("north", fmt.Sprint(restored["match_id"]), 7)
				w.Stay("gb", "realm", "north")

				if err := w.Alive()[0].Node.DeleteWorld(ctx, "realm", "north"); err != nil {
					w.Fail("%v", err)
				}
				if got := endedWorlds(w, ""); len(got) != 1 || got[0] != south {
					w.Fail("after DeleteWorld, the ended worlds are %v, want %s", got, south)
				}
				w.Operate(http.StatusNoContent, "DELETE", "/v1/worlds/"+south, nil)
				w.Operate(http.StatusNotFound, "GET", "/v1/worlds/"+south+"/history", nil)
			})
		})
	}
}
