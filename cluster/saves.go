package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"

	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/storage/progress/saves"
	"github.com/overtime-server/overtime/cluster/internal/storage/rehearsal"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
	"github.com/overtime-server/overtime/netcode/token"
)

// A SaveHeldError reports that a save was not changed because the player has a seat in a match that uses it. That
// includes a seat that is held after a disconnection. Use [Give] to have that match make the change.
type SaveHeldError struct {
	Match string // the id of that match

	// Player is the game.Player.ID of the seat.
	Player string
}

func (e *SaveHeldError) Error() string { return "the save is in use by match " + e.Match }

// ErrNoSave reports that [UpdateSave] has found no save, because the player has not played yet, has been deleted, or
// does not exist. Only the game knows what a new player starts with, so use [Give] for them.
var ErrNoSave = errors.New("the player has no save yet")

// ReadSave returns a player's save, including changes that their match has not stored yet. It is empty for a new
// player. name is the game's Def.SaveName, or its Def.Name if it has none.
//
// ReadSave returns an error if the server has no store, the player id is invalid, no game has saves with that name, or
// the store or the player's match is unreachable.
func (n *Node) ReadSave(ctx context.Context, player, name string) ([]byte, error) {
	data, _, err := n.readSave(ctx, player, name)
	return data, err
}

func (n *Node) readSave(ctx context.Context, player, name string) (data []byte, writer int, err error) {
	if _, err := n.saveLimit(player, name); err != nil {
		return nil, 0, err
	}
	return n.progress.Saves.ReadSave(ctx, player, name)
}

// UpdateSave replaces a player's save with the result of change. Once it has succeeded, no match can overwrite the save
// with an older one. If another update or a match changes the save first, change is called again, so it must have no
// side effects. If the player is joining a match, UpdateSave waits for up to 5 seconds.
//
// UpdateSave returns the error from change, a [*SaveHeldError], an error for a save that is too large, or any error of
// [Node.ReadSave]. If the store fails or ctx is done during the write, the save may still have changed. It returns
// [ErrNoSave] for a player who is deleted, or not known as [Node.Give] requires.
func (n *Node) UpdateSave(ctx context.Context, player, name string, change func(save []byte) ([]byte, error)) error {
	return n.updateSave(ctx, player, name, func(save []byte, _ int) ([]byte, error) { return change(save) })
}

func (n *Node) updateSave(ctx context.Context, player, name string, change saves.Change) error {
	limit, err := n.saveLimit(player, name)
	if err != nil {
		return err
	}
	if known, err := n.progress.Saves.Knows(ctx, player); !known {
		return cmp.Or(err, ErrNoSave)
	}
	holder, err := n.progress.Saves.UpdateSave(ctx, player, name, func(save []byte, writer int) ([]byte, error) {
		stored := len(save)
		save, err := change(save, writer)
		if err == nil && len(save) > max(limit, stored) {
			err = fmt.Errorf("save %s is too large: %d bytes, the maximum is %d", name, len(save), limit)
		}
		return save, err
	})
	if holder != "" {
		return &SaveHeldError{Match: holder, Player: n.progress.Saves.SeatID(ctx, holder, player)}
	}
	return err
}

// Introduce makes a player known before their first match, so that [Node.Give] and [Node.UpdateSave] accept them. It is
// for the ids of your own backend, as in an import of saves. A deleted player stays deleted. It returns an error if the
// server has no store, the id is invalid, or the store is unreachable.
func (n *Node) Introduce(ctx context.Context, player string) error {
	if err := n.checkPlayer(player); err != nil {
		return err
	}
	db := n.progress.DB
	return db.Write(ctx, func(ctx context.Context) error { return db.Store.Introduce(ctx, player) })
}

func (n *Node) checkPlayer(id string) error {
	if n.progress == nil {
		return errors.New("saves require a store: see --store")
	}
	if !token.ValidID(id) {
		return fmt.Errorf("invalid player id %.64q", id)
	}
	return nil
}

// saveLimit checks the arguments of a call for a save, and returns its maximum size in bytes.
func (n *Node) saveLimit(player, name string) (int, error) {
	if err := n.checkPlayer(player); err != nil {
		return 0, err
	}
	return n.progress.Saves.SaveLimit(name)
}

// checkSharedSaves reports saves that one of the games which use them could not load, or would not keep whole.
func checkSharedSaves(games []game.Def) error {
	for _, a := range games {
		for _, b := range games {
			if a.LargeSaves && b.Saves && !b.LargeSaves && host.SaveName(a) == host.SaveName(b) {
				return fmt.Errorf("game %s shares its saves with %s, so it needs Def.LargeSaves too", b.Name, a.Name)
			}
		}
	}
	if losses := rehearsal.SharedSaveLosses(games); len(losses) > 0 {
		return errors.New(losses[0])
	}
	return rehearsal.CheckSavePlaces(games)
}

// ReadSave is like [Node.ReadSave], but loads a JSON save as a match does; see [structs.SaveConverter]. It returns the
// zero value for a new player, and an error if the save does not decode into T.
func ReadSave[T any](ctx context.Context, n *Node, player, name string) (T, error) {
	save, err := DynamicReadSave(ctx, n, player, name, reflect.TypeFor[T]())
	if err != nil {
		return *new(T), err
	}
	return *save.(*T), nil
}

// DynamicReadSave is [ReadSave] for a game in another language, and returns a pointer. Games have no use for it.
func DynamicReadSave(ctx context.Context, n *Node, player, name string, t reflect.Type) (save any, err error) {
	data, writer, err := n.readSave(ctx, player, name)
	if err != nil {
		return nil, err
	}
	save = reflect.New(t).Interface()
	_, err = n.openSave(player, name, data, writer, save)
	return save, err
}

// UpdateSave is like [Node.UpdateSave], but for a JSON save, which it loads like [ReadSave]. If the save does not
// decode into T, UpdateSave returns an error and leaves it unchanged. If a later version of the game has written the
// save, T lacks a field of the game's structs.PlayerSave, or games share the save and one of them has none, the members
// that T lacks are kept.
//
// It returns [ErrNoSave] for a player without a save, and does not call change.
func UpdateSave[T any](ctx context.Context, n *Node, player, name string, change func(save *T) error) error {
	untyped := func(save any) error { return change(save.(*T)) }
	return DynamicUpdateSave(ctx, n, player, name, reflect.TypeFor[T](), untyped)
}

// DynamicUpdateSave is [UpdateSave] for a game in another language. Games have no use for it.
func DynamicUpdateSave(
	ctx context.Context, n *Node, player, name string, t reflect.Type, change func(save any) error,
) error {
	return n.updateSave(ctx, player, name, func(data []byte, writer int) ([]byte, error) {
		if len(data) == 0 {
			return nil, ErrNoSave
		}
		save := reflect.New(t).Interface()
		encode, err := n.openSave(player, name, data, writer, save)
		if err == nil {
			err = change(save)
		}
		if err != nil {
			return nil, err
		}
		return encode()
	})
}

func (n *Node) openSave(player, name string, data []byte, writer int, save any) (func() ([]byte, error), error) {
	other := func(def game.Def) bool { return !def.Saves || host.SaveName(def) != name }
	encode, err := structs.OpenSave(slices.DeleteFunc(slices.Clone(n.host.Games()), other), data, writer, save)
	if err != nil {
		err = fmt.Errorf("save %s of player %s does not fit %s: %w", name, player, titleOf(save), err)
	}
	return encode, err
}

// titleOf names the type at a pointer. One of a game in another language has no name in Go.
func titleOf(save any) string {
	if t := reflect.TypeOf(save).Elem(); t.Name() != "" || t.Kind() != reflect.Struct {
		return "the type " + t.String()
	}
	return "its type"
}
