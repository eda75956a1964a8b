package gametest_test

import (
	"errors"
	"fmt"
	"regexp"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/structs"
)

type Camp struct {
	Campers []*Camper `show:"all"`
}

type Camper struct {
	Number  uint32  `show:"player"`
	Account Account `show:"all"`
}

// Account is the save.
type Account struct {
	Characters []Character `show:"own"`
	Selected   string      `show:"all"` // the name of a character, or "" in the menu
}

type Character struct {
	Name  string `show:"all"`
	Level int32  `show:"all"`
}

// named returns a pointer into the save, which is valid until the list changes.
func (a *Account) named(name string) *Character {
	if i := slices.IndexFunc(a.Characters, func(c Character) bool { return c.Name == name }); i >= 0 {
		return &a.Characters[i]
	}
	return nil
}

func (m *Camp) train(_ *structs.Tick, player uint32, _ struct{}) error {
	account := m.account(player)
	character := account.named(account.Selected)
	if character == nil {
		return errors.New("select a character first")
	}
	character.Level++
	return nil
}

var characterName = regexp.MustCompile(`^[A-Za-z]{2,16}$`)

func (m *Camp) create(_ *structs.Tick, player uint32, name string) error {
	account := m.account(player)
	switch {
	case !characterName.MatchString(name):
		return errors.New("a name has 2 to 16 letters")
	case account.named(name) != nil:
		return errors.New("you already have a character with this name")
	case len(account.Characters) >= 5:
		return errors.New("you have no free slot")
	}
	account.Characters = append(account.Characters, Character{Name: name, Level: 1})
	return nil
}

func (m *Camp) choose(_ *structs.Tick, player uint32, name string) error {
	account := m.account(player)
	if account.named(name) == nil {
		return errors.New("you have no such character")
	}
	account.Selected = name
	return nil
}

func (m *Camp) account(player uint32) *Account {
	for _, c := range m.Campers {
		if c.Number == player {
			return &c.Account
		}
	}
	return nil
}

var campGame = structs.Rules[Camp]{
	Def:      game.Def{Name: "camp", Version: 1, Exact: true, Saves: true},
	Handlers: []structs.Handler[Camp]{structs.PlayerSave((*Camp).account)},
	Join: func(m *Camp, _ *structs.Tick, p game.Player) {
		m.Campers = append(m.Campers, &Camper{Number: p.Number})
	},
	Leave: func(m *Camp, _ *structs.Tick, player uint32) {
		m.Campers = slices.DeleteFunc(m.Campers, func(c *Camper) bool { return c.Number == player })
	},
	Commands: []structs.Handler[Camp]{
		structs.Command("create", (*Camp).create),
		structs.Command("select", (*Camp).choose),
		structs.Command("train", (*Camp).train),
	},
}.Game()

// Ada has two characters, and trains one. See docs/start/recipes.md.
func ExampleCluster_characters() {
	c := gametest.NewCluster(campGame)
	first, ada, _ := c.Enter(game.Destination{Game: "camp"}, game.Player{ID: "ada"})
	for _, command := range []string{`create "Mage"`, `create "Thief"`, `create "Mage"`, `select "Thief"`, `train`} {
		first.Command(ada, []byte(command))
		c.Step()
	}
	first.Leave(ada)
	c.Run(2)
	second, ada, _ := c.Enter(game.Destination{Game: "camp"}, game.Player{ID: "ada"})
	c.Step()
	fmt.Println(*structs.State[Camp](second.Match).account(ada))
	// Output: {[{Mage 1} {Thief 2}] Thief}
}
