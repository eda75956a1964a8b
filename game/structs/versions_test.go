package structs_test

import (
	"testing"

	"github.com/overtime-server/overtime/game"
)

type ware1 struct{ N int }

type ware2 struct {
	Count int `save:"N"`
	Wear  int
}

var storedKinds = []string{
	"state", "save of an online player", "save of an absent player", "save outside the state", "save outside a match",
	"timer", "grant", "outcome of a grant", "arrival", "outcome of a transfer", "answer",
}

// typeChanges declares its types in functions, because a timer is known by the name of its type.
var typeChanges = []struct {
	name          string
	v1, v2        depotGame
	old, forwards string // a value of version 1, and what version 2 sees
	later, back   string // the reverse, unless it is the same pair; without back, no state goes back
	more          bool   // later has more than version 1 can read
}{{
	name: "added field", more: true,
	v1: func(d *depot, v uint32) game.Def {
		type value struct{ Gold int }
		return depotOf[value](d, v)
	},
	v2: func(d *depot, v uint32) game.Def {
		type value struct{ Gold, Gems int }
		return depotOf[value](d, v)
	},
	old: `{"Gold":5}`, forwards: `{"Gold":5,"Gems":0}`,
	later: `{"Gold":5,"Gems":7}`, back: `{"Gold":5}`,
}, {
	name: "added field without data",
	v1: func(d *depot, v uint32) game.Def {
		type value struct{ Gold int }
		return depotOf[value](d, v)
	},
	v2: func(d *depot, v uint32) game.Def {
		type value struct {
			Gold int
			Bag  map[string]int
			Pet  struct{ Age int }
		}
		return depotOf[value](d, v)
	},
	old: `{"Gold":5}`, forwards: `{"Gold":5,"Bag":null,"Pet":{"Age":0}}`,
}, {
	name: "removed field",
	v1: func(d *depot, v uint32) game.Def {
		type value struct{ Gold, Gems int }
		return depotOf[value](d, v)
	},
	v2: func(d *depot, v uint32) game.Def {
		type value struct{ Gold int }
		return depotOf[value](d, v)
	},
	old: `{"Gold":5,"Gems":7}`, forwards: `{"Gold":5}`,
	later: `{"Gold":5}`, back: `{"Gold":5,"Gems":0}`,
}, {
	name: "renamed field",
	v1: func(d *depot, v uint32) game.Def {
		type value struct{ Gems int }
		return depotOf[value](d, v)
	},
	v2: func(d *depot, v uint32) game.Def {
		type value struct {
			Jewels int `save:"Gems"`
		}
		return depotOf[value](d, v)
	},
	old: `{"Gems":7}`, forwards: `{"Jewels":7}`,
}, {
	name: "field renamed again",
	v1: func(d *depot, v uint32) game.Def {
		type value struct {
			Jewels int `save:"Gems"`
		}
		return depotOf[value](d, v)
	},
	v2: func(d *depot, v uint32) game.Def {
		type value struct {
			Stones int `save:"Gems"`
		}
		return depotOf[value](d, v)
	},
	old: `{"Jewels":7}`, forwards: `{"Stones":7}`,
}, {
	name: "swapped names",
	v1: func(d *depot, v uint32) game.Def {
		type value struct{ A, B int }
		return depotOf[value](d, v)
	},
	v2: func(d *depot, v uint32) game.Def {
		type value struct {
			B int `save:"A"`
			A int `save:"B"`
		}
		return depotOf[value](d, v)
	},
	old: `{"A":1,"B":2}`, forwards: `{"B":1,"A":2}`,
}, {
	name: "renamed with json tags",
	v1: func(d *depot, v uint32) game.Def {
		type value struct {
			Gems     int `json:"gems"`
			GoldBars int `json:"gold_bars"`
			Level    int `json:"l"`
		}
		return depotOf[value](d, v)
	},
	v2: func(d *depot, v uint32) game.Def {
		type value struct {
			Jewels int `json:"jewels,omitempty" save:"Gems"`
			Ingots int `json:"ingots" save:"GoldBars"`
			Rank   int `json:"l" save:"Level"`
		}
		return depotOf[value](d, v)
	},
	old: `{"gems":1,"gold_bars":2,"l":3}`, forwards: `{"jewels":1,"ingots":2,"l":3}`,
}, {
	name: "name reused for another type", more: true,
	v1: func(d *depot, v uint32) game.Def {
		type value struct{ Pet string }
		return depotOf[value](d, v)
	},
	v2: func(d *depot, v uint32) game.Def {
		type value struct {
			OldPet string   `save:"Pet"`
			Pet    []string `save:"Pets"`
		}
		return depotOf[value](d, v)
	},
	old: `{"Pet":"cat"}`, forwards: `{"OldPet":"cat","Pet":null}`,
	later: `{"OldPet":"","Pet":["dog"]}`, back: `{"Pet":""}`,
}, {
	name: "wider numbers",
	v1: func(d *depot, v uint32) game.Def {
		type value struct {
			A int8
			B int32
			C []byte
		}
		return depotOf[value](d, v)
	},
	v2: func(d *depot, v uint32) game.Def {
		type value struct {
			A int64
			B float64
			C []int16
		}
		return depotOf[value](d, v)
	},
	old: `{"A":1,"B":2,"C":"AQI="}`, forwards: `{"A":1,"B":2,"C":[1,2]}`,
}, {
	name: "array to slice",
	v1: func(d *depot, v uint32) game.Def {
		type value struct{ A [2]int }
		return depotOf[value](d, v)
	},
	v2: func(d *depot, v uint32) game.Def {
		type value struct{ A []int }
		return depotOf[value](d, v)
	},
	old: `{"A":[1,2]}`, forwards: `{"A":[1,2]}`,
}, {
	name: "number that does not fit", more: true,
	v1: func(d *depot, v uint32) game.Def {
		type value struct{ A int8 }
		return depotOf[value](d, v)
	},
	v2: func(d *depot, v uint32) game.Def {
		type value struct{ A int16 }
		return depotOf[value](d, v)
	},
	old: `{"A":1}`, forwards: `{"A":1}`,
	later: `{"A":300}`,
}, {
	name: "longer array", more: true,
	v1: func(d *depot, v uint32) game.Def {
		type value struct{ A [1]int }
		return depotOf[value](d, v)
	},
	v2: func(d *depot, v uint32) game.Def {
		type value struct{ A [2]int }
		return depotOf[value](d, v)
	},
	old: `{"A":[1]}`, forwards: `{"A":[1,0]}`,
	later: `{"A":[1,2]}`,
}, {
	name: "renamed and added in a renamed struct", more: true,
	v1: func(d *depot, v uint32) game.Def {
		type value struct{ Bag ware1 }
		return depotOf[value](d, v)
	},
	v2: func(d *depot, v uint32) game.Def {
		type value struct {
			Sack ware2 `save:"Bag"`
		}
		return depotOf[value](d, v)
	},
	old: `{"Bag":{"N":2}}`, forwards: `{"Sack":{"Count":2,"Wear":0}}`,
	later: `{"Sack":{"Count":2,"Wear":3}}`, back: `{"Bag":{"N":2}}`,
}, {
	name: "renamed and added in a renamed pointer", more: true,
	v1: func(d *depot, v uint32) game.Def {
		type value struct{ Bag *ware1 }
		return depotOf[value](d, v)
	},
	v2: func(d *depot, v uint32) game.Def {
		type value struct {
			Sack *ware2 `save:"Bag"`
		}
		return depotOf[value](d, v)
	},
	old: `{"Bag":{"N":2}}`, forwards: `{"Sack":{"Count":2,"Wear":0}}`,
	later: `{"Sack":{"Count":2,"Wear":3}}`, back: `{"Bag":{"N":2}}`,
}, {
	name: "renamed and added in a renamed slice", more: true,
	v1: func(d *depot, v uint32) game.Def {
		type value struct{ Bag []ware1 }
		return depotOf[value](d, v)
	},
	v2: func(d *depot, v uint32) game.Def {
		type value struct {
			Sack []ware2 `save:"Bag"`
		}
		return depotOf[value](d, v)
	},
	old: `{"Bag":[{"N":2}]}`, forwards: `{"Sack":[{"Count":2,"Wear":0}]}`,
	later: `{"Sack":[{"Count":2,"Wear":3}]}`, back: `{"Bag":[{"N":2}]}`,
}, {
	name: "renamed and added in a renamed array", more: true,
	v1: func(d *depot, v uint32) game.Def {
		type value struct{ Bag [1]ware1 }
		return depotOf[value](d, v)
	},
	v2: func(d *depot, v uint32) game.Def {
		type value struct {
			Sack [1]ware2 `save:"Bag"`
		}
		return depotOf[value](d, v)
	},
	old: `{"Bag":[{"N":2}]}`, forwards: `{"Sack":[{"Count":2,"Wear":0}]}`,
	later: `{"Sack":[{"Count":2,"Wear":3}]}`, back: `{"Bag":[{"N":2}]}`,
}, {
	name: "renamed and added in a renamed map", more: true,
	v1: func(d *depot, v uint32) game.Def {
		type value struct{ Bag map[string]ware1 }
		return depotOf[value](d, v)
	},
	v2: func(d *depot, v uint32) game.Def {
		type value struct {
			Sack map[string]ware2 `save:"Bag"`
		}
		return depotOf[value](d, v)
	},
	old: `{"Bag":{"N":{"N":2}}}`, forwards: `{"Sack":{"N":{"Count":2,"Wear":0}}}`,
	later: `{"Sack":{"N":{"Count":2,"Wear":3}}}`, back: `{"Bag":{"N":{"N":2}}}`,
}, {
	name: "renamed and added in an embedded struct", more: true,
	v1: func(d *depot, v uint32) game.Def {
		type Ware ware1
		type value struct{ Ware }
		return depotOf[value](d, v)
	},
	v2: func(d *depot, v uint32) game.Def {
		type Ware ware2
		type value struct{ Ware }
		return depotOf[value](d, v)
	},
	old: `{"N":2}`, forwards: `{"Count":2,"Wear":0}`,
	later: `{"Count":2,"Wear":3}`, back: `{"N":2}`,
}}

func TestOneRuleOfVersions(t *testing.T) {
	for _, c := range typeChanges {
		if c.later == "" {
			c.later, c.back = c.forwards, c.old
		}
		for _, kind := range storedKinds {
			t.Run(c.name+"/"+kind+"/forwards", func(t *testing.T) {
				d := newDepot(t, kind, c.v1, 1, c.old)
				d.deploy(c.v2, 2)
				d.want(c.forwards)
			})
			t.Run(c.name+"/"+kind+"/back and forwards again", func(t *testing.T) {
				d := newDepot(t, kind, c.v2, 2, c.later)
				back, again := c.back, ""
				switch {
				case d.isHeld() && back == "":
					if migrateSim(d.sim, c.v1(d, 1)) == nil && kind != "save outside a match" {
						t.Error("version 1 takes the match")
					}
					return
				case d.isHeld():
					again = c.later
				case c.more:
					back, again = "", c.later
				}
				d.deploy(c.v1, 1)
				d.want(back)
				d.deploy(c.v2, 2)
				d.want(again)
			})
		}
	}
}

// A field that version 2 has removed is not taken for one of version 3.
func TestRemovedFieldAfterAnotherRollback(t *testing.T) {
	c := typeChanges[2]
	for _, kind := range []string{"timer", "grant", "arrival"} {
		d := newDepot(t, kind, c.v1, 1, c.old)
		for _, version := range []uint32{2, 3, 2} {
			d.deploy(c.v2, version)
		}
		d.want(c.forwards)
	}
}
