package sim

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
	"github.com/overtime-server/overtime/netcode/client"
)

var plain, eager = client.QueueOptions{}, answers(true, 0)

func TestSimReadyCheck(t *testing.T) {
	onOneAndThree(t, `"size":2,"ready_check":"20s","leaver_wait":["5m"]`, func(v *venue) {
		v.person("old").queue(plain).fails("can_accept")
		ann := v.person("ann").queue(eager)
		v.person("bob").queue(answers(false, time.Second)).fails("declined")
		asleep := v.person("cy").queue(answers(true, time.Hour))
		time.Sleep(18 * time.Second)
		if s := ann.waitsFor("ready_check"); s.State != "accepting" || !s.Accept.Mine || s.Accept.Accepted != 1 {
			v.Fail("after accepting: %+v, %+v", s, s.Accept)
		}
		asleep.fails("not_accepted")
		if s := ann.waitsFor("players"); s.Waited < 20 {
			v.Fail("ann has lost her place: %+v", s)
		}
		dee := v.person("dee").queue(answers(true, 4*time.Second))
		dee.waitsFor("ready_check")
		if live, _ := v.front.Router.Directory().Len(); live > 0 {
			v.Fail("%d matches before all have accepted", live)
		}
		v.killLeader()
		if ann.place().Match != dee.place().Match {
			v.Fail("they are in different matches")
		}
		v.person("bob").queue(eager).waitsFor("leaver_wait")
		v.person("cy").queue(eager).waitsFor("leaver_wait")
	})
}

const rolesQueue = `"size":4,"teams":2,"ready_check":"20s","leaver_wait":["5m"],"roles":{"tank":1,"healer":1},
	"choices":{"map":["dust","mill"]}`

func TestSimPartyWithRolesMeetsABackendsParty(t *testing.T) {
	onOneAndThree(t, rolesQueue, func(v *venue) {
		ann, bob, cy, dee := v.person("ann"), v.person("bob"), v.person("cy"), v.person("dee")
		as := func(o client.QueueOptions, party, role string, maps ...string) client.QueueOptions {
			o.Party, o.Roles, o.Choices = party, []string{role}, map[string][]string{"map": maps}
			return o
		}
		ann.queue(as(eager, "", "bard", "dust")).fails("bard")
		ann.queue(as(eager, "", "tank", "moon")).fails("moon")
		const body = `{"queue":"q","can_accept":true,"players":[{"id":"p1","roles":["healer"]},{"id":"p2"}]}`
		made, _ := post(v.World, v.front, body, "", "0s")
		if made.Cause == "" {
			v.Fail("no cause: %+v", made)
		}
		call := func(method, path, body string) (x cluster.TicketInfo) {
			a := v.front.Call(v.ctx, method, "/v1/tickets/"+made.ID+path, body, "")
			if a.Code != 200 || json.Unmarshal(a.Body.Bytes(), &x) != nil {
				v.T.Fatalf("%s: %d %s", path, a.Code, a.Body)
			}
			return x
		}

		room := v.meet(cy, dee)
		friend := cy.queue(as(eager, room, "tank", "dust"))
		dee.queue(as(answers(false, time.Second), room, "healer", "dust")).fails("declined")
		friend.fails("declined")

		room = v.meet(ann, bob)
		tank, healer := ann.queue(as(eager, room, "tank", "dust", "mill")), bob.queue(as(eager, room, "healer", "mill"))
		tank.waitsFor("ready_check")
		time.Sleep(time.Second)
		x := call("POST", "/accept", `{"players":["p1"]}`)
		if x.State != "accepting" || x.Accept.Accepted != 3 || !slices.Equal(x.Accept.Pending, []string{"p2"}) {
			v.T.Fatalf("%+v, %+v", x, x.Accept)
		}
		call("POST", "/accept", "")
		a := call("GET", "?wait=5s", "").Assignment
		if a == nil || a.Roles["p1"] != "healer" || a.Roles["p2"] != "tank" || a.Choices["map"] != "mill" {
			v.Fail("assignment %+v", a)
		}
		if p, q := tank.place(), healer.place(); p.Role != "tank" || q.Role != "healer" || p.Choice("map") != "mill" {
			v.Fail("roles %q and %q on %q", p.Role, q.Role, p.Choice("map"))
		}
		dee.queue(eager).waitsFor("leaver_wait")
		cy.queue(eager).waitsFor("players")
	})
}

func TestSimLeaversWait(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	onOneAndThree(t, `"size":2,"backfill":false,"leaver_wait":["20s","5m"]`, func(v *venue) {
		ann := v.person("gann")
		duel := func(mine, theirs *search) (leave, hangUp func()) {
			theirs.who.play(theirs.place())
			leave, hangUp = ann.play(mine.place())
			time.Sleep(40 * time.Second)
			return leave, hangUp
		}
		leave, _ := duel(ann.queue(plain), v.person("bob").queue(plain))
		cy := v.person("cy").queue(plain)
		cy.waitsFor("players")
		leave()
		again := ann.queue(plain) // before the lobby knows
		if s := again.waitsFor("leaver_wait"); *s.Estimate < 15 || *s.Estimate > 20 {
			v.Fail("first wait: %s", s.Text)
		}
		time.Sleep(15 * time.Second)

		_, hangUp := duel(again, cy)
		v.person("dee").queue(plain)
		hangUp()
		again = ann.queue(plain)
		again.waitsFor("in_match")
		time.Sleep(20 * time.Second)
		again.waitsFor("leaver_wait")
		again.cancel()
		again.await("its end", func() bool { return again.err != nil })

		v.killLeader()
		v.front.Identities.Link(v.ctx, "gann", "account", true)
		if s := v.person("account").queue(plain).waitsFor("leaver_wait"); *s.Estimate < 270 || *s.Estimate > 300 {
			v.Fail("second wait: %s", s.Text)
		}
		if err := v.front.Lobby.Withdraw(v.ctx, []string{"gann", "account"}); err != nil { // as a deletion does
			v.T.Fatal(err)
		}
		v.front.Identities.Cut(v.ctx, []string{"account"})
		again = v.person("account").queue(plain)
		if s := again.waitsFor("leaver_wait"); *s.Estimate < 240 || *s.Estimate > 300 {
			v.Fail("after the deletion: %s", s.Text)
		}
	})
}

func TestSimDeletionInAMatchKeepsTheWait(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	onOneAndThree(t, `"size":2,"backfill":false,"leaver_wait":["10m"]`, func(v *venue) {
		ann, bob := v.person("gann"), v.person("bob")
		mine, theirs := ann.queue(plain), bob.queue(plain)
		bob.play(theirs.place())
		leave, _ := ann.play(mine.place())
		v.front.Identities.Link(v.ctx, "gann", "account", true)
		time.Sleep(40 * time.Second)
		if err := v.front.Lobby.Withdraw(v.ctx, []string{"account", "gann"}); err != nil {
			v.T.Fatal(err)
		}
		v.front.Identities.Cut(v.ctx, []string{"account"})
		again := v.person("account").queue(plain)
		again.waitsFor("players")
		leave()
		time.Sleep(6 * time.Minute)
		if s := again.waitsFor("leaver_wait"); *s.Estimate < 200 || *s.Estimate > 245 {
			v.Fail("the wait: %s", s.Text)
		}
	})
}

func TestSimDeletionThatMissesTheLobbyKeepsTheWait(t *testing.T) {
	onOneAndThree(t, `"size":2,"backfill":false,"leaver_wait":["10m"]`, func(v *venue) {
		leader := lobbyOwner(v.World)
		if leader == v.front { // it always reaches itself
			return
		}
		ann, bob := v.person("gann"), v.person("bob")
		mine, theirs := ann.queue(plain), bob.queue(plain)
		bob.play(theirs.place())
		leave, _ := ann.play(mine.place())
		time.Sleep(40 * time.Second)
		leave()
		v.front.Identities.Link(v.ctx, "gann", "account", true)
		time.Sleep(5 * time.Second)

		v.LoseHost(leader)
		ctx, cancel := context.WithTimeout(v.ctx, 100*time.Millisecond)
		defer cancel()
		if v.front.Lobby.Withdraw(ctx, []string{"account", "gann"}) == nil {
			v.Fail("the lobby has answered")
		}
		v.front.Identities.Cut(v.ctx, []string{"account"})
		time.Sleep(15 * time.Second)
		v.person("account").queue(plain).waitsFor("leaver_wait")
	})
}

func TestSimNoShowCostsTheOthersNothing(t *testing.T) {
	for name, more := range map[string]string{"default": "", "leaver_wait": `,"leaver_wait":["5m"]`} {
		t.Run(name, func(t *testing.T) {
			onOneAndThree(t, `"size":2,"backfill":false,"timeout":"1m"`+more, func(v *venue) {
				ann, ghost := v.person("ann"), v.person("ghost")
				first := ann.queue(plain)
				time.Sleep(50 * time.Second)
				ghost.queue(plain)
				leave, _ := ann.play(first.place())
				v.killLeader()
				time.Sleep(35 * time.Second)
				leave()
				next := ann.queue(plain)
				time.Sleep(20 * time.Second)
				if s := next.waitsFor("players"); s.Waited < 66 || s.Waited > 74 {
					v.Fail("the next ticket: %+v", s)
				}
				next.cancel()
				time.Sleep(time.Second)
				if s := ann.queue(plain).waitsFor("players"); s.Waited > 5 {
					v.Fail("the one after that: %+v", s)
				}
				if more == "" {
					ghost.queue(plain).place()
				} else {
					ghost.queue(plain).waitsFor("leaver_wait")
				}
			})
		})
	}
}

// If nobody comes, the node was probably out of reach, and nobody has waited in vain.
func TestSimMatchThatNobodyCameToBlamesNobody(t *testing.T) {
	onOneAndThree(t, `"size":2,"leaver_wait":["5m"]`, func(v *venue) {
		ann := v.person("ann").queue(plain)
		v.person("bob").queue(plain).place()
		ann.place()
		time.Sleep(20 * time.Second)
		ann.who.queue(plain).waitsFor("players")
	})
}

// The match ends in the tick in which its first player comes. That player then goes before one who has waited less.
func TestSimCalledOffMatchKeepsThePlace(t *testing.T) {
	rules := structs.Rules[emptyGame]{
		Def: game.Def{Name: "empty", Version: 1, Seats: 4, Hz: 10, Lineup: true},
		Step: func(_ *emptyGame, t *structs.Tick) {
			if t.Lineup().Count(game.StatusPlaying) > 0 {
				t.CallOffMatch(nil)
			}
		},
	}
	playOnOneAndThree(t, rules.Game(), `"size":2,"choices":{"map":["dust","mill"]}`, func(v *venue) {
		on := func(name string) client.QueueOptions {
			return client.QueueOptions{Choices: map[string][]string{"map": {name}}}
		}
		ann := v.person("ann").queue(plain)
		time.Sleep(time.Minute)
		v.person("bob").queue(plain)
		ann.who.play(ann.place())
		earlier := v.person("cy").queue(on("mill"))
		time.Sleep(5 * time.Second)
		v.killLeader()
		ann = ann.who.queue(on("dust"))
		earlier.waitsFor("choices")
		if v.person("dee").queue(plain).place().Match != ann.place().Match {
			v.Fail("they are in different matches")
		}
	})
}

func TestSimWishesOfPlayers(t *testing.T) {
	onOneAndThree(t, `"size":2,"max_party":1,"roles":{"tank":1,"healer":1}`, func(v *venue) {
		ann, bob := v.person("ann"), v.person("bob")
		together := client.QueueOptions{Party: v.meet(ann, bob)}
		for _, s := range []*search{ann.queue(together), bob.queue(together)} {
			s.fails("part")
		}
		tank := ann.queue(client.QueueOptions{Roles: []string{"tank"}})
		bob.queue(client.QueueOptions{Roles: []string{"tank"}})
		if s := tank.waitsFor("roles"); !strings.HasSuffix(s.Text, "healer") {
			v.Fail("%+v", s)
		}
		if role := bob.queue(client.QueueOptions{Roles: []string{"healer"}}).place().Role; role != "healer" {
			v.Fail("after a change of mind, bob is a %s", role)
		}
	})
}

func TestSimBackfillAsksAndBarsALeaverWhoSignsIn(t *testing.T) {
	onOneAndThree(t, `"size":2,"teams":2,"ready_check":"10s"`, func(v *venue) {
		ann, bob := v.person("gann").queue(eager), v.person("bob").queue(eager)
		bob.who.play(bob.place())
		leave, _ := ann.who.play(ann.place())
		time.Sleep(20 * time.Second)
		leave()
		time.Sleep(2 * time.Second)
		v.front.Identities.Link(v.ctx, "gann", "account", true)
		again := v.person("account").queue(eager)
		time.Sleep(5 * time.Second)
		v.person("cy").queue(answers(false, time.Second)).fails("declined")
		if v.person("dee").queue(eager).place().Match != bob.place().Match {
			v.Fail("dee is no replacement")
		}
		again.waitsFor("players")
	})
}

func TestSimSeatThatIsLeftEarlyIsFilledAtOnceAndForGood(t *testing.T) {
	onOneAndThree(t, `"size":2,"teams":2`, func(v *venue) {
		ann, bob := v.person("ann").queue(plain), v.person("bob").queue(plain)
		bob.who.play(bob.place())
		leave, _ := ann.who.play(ann.place())
		leave()
		left, cy := time.Now(), v.person("cy").queue(plain)
		if cy.place().Match != bob.place().Match || time.Since(left) > 5*time.Second {
			v.Fail("after %v, cy has a place in %s", time.Since(left), cy.place().Match)
		}
		cy.who.play(cy.place())
		cfg := ann.place().Config(client.Nop{})
		cfg.Dial, cfg.Log = ann.who.machine.Dial, slog.New(slog.DiscardHandler)
		late, _ := client.New(cfg)
		ctx, cancel := context.WithTimeout(v.ctx, 5*time.Second)
		defer cancel()
		if err := late.Run(ctx); !strings.Contains(fmt.Sprint(err), "given to another player") || ctx.Err() != nil {
			v.Fail("ann comes back: %v", err)
		}
	})
}

// A client that comes as a new guest each time, and never connects, does not take everybody's opponents.
func TestSimAddressOfNoShowsIsIsolated(t *testing.T) {
	onOneAndThree(t, `"size":2,"backfill":false`, func(v *venue) {
		network := v.person("school").HTTP
		guest := func() *search {
			p := v.person("guest")
			p.HTTP, p.Token = network, ""
			return p.queue(plain)
		}
		for range 4 {
			guest()
		}
		time.Sleep(7 * time.Second)
		ann := v.person("ann").queue(plain)
		guest().waitsFor("isolated")
		ann.waitsFor("players")
	})
}

func TestSimStatusOfAPingThatIsTooHigh(t *testing.T) {
	onOneAndThree(t, `"size":2`, func(v *venue) {
		s := v.person("ann").queue(client.QueueOptions{Latency: map[string]float64{"eu": 340}}).waitsFor("ping")
		if !s.Hopeless || s.Estimate != nil || s.Text != "your ping is too high for this queue" {
			v.Fail("%+v", s)
		}
	})
}
