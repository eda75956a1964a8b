package sim

import (
	"fmt"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
)

// openLinedFarms starts nodes whose farms have a line, and two seats for visitors. With a door, a third is the owner's.
func openLinedFarms(sim *simtest.World, single, door bool, seatHold int) *farmWorld {
	w, rules := openFarms(sim, single), farmRules()
	rules.Def.WorldLine, rules.Def.SeatHold = true, seatHold
	rules.Door = func(m *farm, v game.Visitor) error {
		if v.ID != m.Name && v.Free <= 1 {
			return fmt.Errorf("come back later: %w", game.ErrWorldFull)
		}
		return nil
	}
	if !door {
		rules.Door, rules.Def.Seats = nil, 2
	}
	w.Games = []game.Def{rules.Game()}
	w.start()
	return w
}

func (w *farmWorld) waitByName(id, name string) *simtest.Waiter {
	return w.WaitInLine(id, "/v1/enter", map[string]string{"match_name": name})
}

func (w *farmWorld) waitByID(id, match string) *simtest.Waiter {
	return w.WaitInLine(id, "/v1/join", map[string]string{"match_id": match})
}

func TestSimAFullWorldHasALine(t *testing.T) {
	for door, refusal := range map[bool]string{false: "409 match-full", true: "403 refused come back later"} {
		t.Run(fmt.Sprint("door ", door), func(t *testing.T) {
			simtest.Seeds(t, 1, func(sim *simtest.World) {
				w := openLinedFarms(sim, true, door, 5)
				home := w.farm("ada")
				x, y := w.play(w.enterFarm(w.guest("x"), "ada")), w.play(w.enterFarm(w.guest("y"), "ada"))
				first, second := w.waitByID("a", home), w.waitByName("b", "ada")
				third := w.waitByID("c", home)
				join := `{"match_id": "` + home + `"}`
				w.want(w.enterFarm(w.guest("released"), "ada"), refusal)
				w.want(w.request(w.guest("released"), "POST /v1/join", join), refusal)
				w.want(w.request(w.guest("x"), "POST /v1/join?line=new", join), "200")
				w.want(w.enterFarm(w.guest("elsewhere"), "bob"), "200")

				for x.client.Leave(); first.Place() == "" && time.Since(w.Began) < time.Minute; {
					time.Sleep(50 * time.Millisecond) // newcomers neither get the seat, nor a promise of the door
					if a := w.request(w.guest("pushy"), "POST /v1/join", join); a.status == 200 {
						w.Fail("a newcomer has passed the line")
					}
				}
				w.WantServed(time.Second, first, second, third)
				y.client.Leave()
				w.WantServed(3*time.Second, second, third)
				if door { // the owner passes those who wait
					time.Sleep(2 * time.Second)
					w.want(w.request(w.guest("ada"), "POST /v1/enter?line=new", `{"match_name": "ada"}`), "200")
				}
			})
		})
	}
}

func TestSimAWorldWithoutALineRefuses(t *testing.T) {
	simtest.Seeds(t, 1, func(sim *simtest.World) {
		w, rules := openFarms(sim, true), farmRules()
		rules.Door, rules.Def.Seats = nil, 1
		w.Games = []game.Def{rules.Game()}
		w.start()
		home := w.want(w.enterFarm(w.guest("x"), "ada"), "200").Match
		w.want(w.request(w.guest("y"), "POST /v1/enter?line=new", `{"match_name": "ada"}`), "409 match-full")
		w.want(w.request(w.guest("y"), "POST /v1/join?line=new", `{"match_id": "`+home+`"}`), "409 match-full")
	})
}

func TestSimTheLineOfAWorldOutlastsItsSleep(t *testing.T) {
	simtest.Seeds(t, 1, func(sim *simtest.World) {
		w := openLinedFarms(sim, true, false, 3600)
		home := w.farm("ada")
		for _, id := range []string{"x", "y"} {
			w.play(w.enterFarm(w.guest(id), "ada")).hangUp()
		}
		w.untilSleeps(home)
		first, second := w.waitByName("a", "ada"), w.waitByID("b", home)
		time.Sleep(20 * time.Second)
		w.play(w.request(w.guest("x"), "POST /v1/enter?line=new", `{"match_name": "ada"}`)).client.Leave()
		w.WantServed(5*time.Second, first, second)
		w.play(w.request(w.guest("y"), "POST /v1/join?line=new", `{"match_id": "`+home+`"}`)).client.Leave()
		w.WantServed(5*time.Second, second)
	})
}

func TestSimTheLineOfAWorldOutlastsItsNode(t *testing.T) {
	for name, lose := range map[string]func(*simtest.World, *simtest.Node){
		"killed":  (*simtest.World).Kill,
		"stopped": func(w *simtest.World, n *simtest.Node) { w.Stop(n, 10*time.Second) },
	} {
		t.Run(name, func(t *testing.T) {
			simtest.Seeds(t, 1, func(sim *simtest.World) {
				w := openLinedFarms(sim, false, true, 30)
				home := w.farm("ada")
				x, y := w.play(w.enterFarm(w.guest("x"), "ada")), w.play(w.enterFarm(w.guest("y"), "ada"))
				first, second := w.waitByName("a", "ada"), w.waitByID("b", home)
				third := w.waitByName("c", "ada")
				x.client.Leave()
				lose(sim, w.Hosts(&simtest.Match{ID: home})[0])
				w.WantServed(45*time.Second, first, second, third) // the seat is held if the leave was lost
				y.client.Leave()
				w.WantServed(45*time.Second, second, third)
			})
		})
	}
}

// A world that has woken only because its held seats expire would fall asleep again within a second.
func TestSimAWorldStaysAwakeForPromisedSeats(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	for name, single := range map[string]bool{"one node": true, "three nodes": false} {
		t.Run(name, func(t *testing.T) {
			simtest.Seeds(t, 1, func(sim *simtest.World) {
				w := openLinedFarms(sim, single, false, 90)
				home := w.farm("ada")
				x, y := w.play(w.enterFarm(w.guest("x"), "ada")), w.play(w.enterFarm(w.guest("y"), "ada"))
				first, second := w.waitByName("a", "ada"), w.waitByID("b", home)
				third, fourth := w.waitByName("c", "ada"), w.waitByID("d", home)
				x.hangUp()
				y.hangUp()
				w.WantServed(2*time.Minute, first)
				w.WantServed(3*time.Second, second)
				time.Sleep(20 * time.Second) // they load
				w.WantServed(0, second, third, fourth)
				w.WantServed(15*time.Second, third) // they have never come
			})
		})
	}
}

func TestSimAReservationPutsSleepOff(t *testing.T) {
	simtest.Seeds(t, 1, func(sim *simtest.World) {
		w := openLinedFarms(sim, true, false, 5)
		home := w.farm("ada")
		time.Sleep(20 * time.Second)
		w.want(w.enterFarm(w.guest("x"), "ada"), "200")
		w.want(w.enterFarm(w.guest("y"), "ada"), "200")
		time.Sleep(25 * time.Second)
		w.want(w.enterFarm(w.guest("z"), "ada"), "409 match-full")
		w.untilSleeps(home)
	})
}

func TestSimReservationsFollowAMigration(t *testing.T) {
	simtest.Seeds(t, 1, func(sim *simtest.World) {
		w := openLinedFarms(sim, false, false, 5)
		home := w.farm("ada")
		time.Sleep(10 * time.Second)
		w.want(w.enterFarm(w.guest("x"), "ada"), "200")
		w.want(w.enterFarm(w.guest("y"), "ada"), "200")
		sim.Stop(sim.Hosts(&simtest.Match{ID: home})[0], 10*time.Second)
		sim.Stopping.Wait()
		w.want(w.enterFarm(w.guest("z"), "ada"), "409 match-full")
	})
}
