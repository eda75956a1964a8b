// Package shared has logic that games share.
package shared

import (
	"time"

	"github.com/overtime-server/overtime/game/structs"
)

type Bag struct{ Opened int64 }

var Commands = []structs.Handler[Bag]{structs.Command("open", (*Bag).open)}

func (b *Bag) open(*structs.Tick, uint32, struct{}) error {
	b.Opened = stamp()
	return nil
}

func stamp() int64 { return time.Now().Unix() } // want clock

func ForServices() int64 { return time.Now().Unix() }
