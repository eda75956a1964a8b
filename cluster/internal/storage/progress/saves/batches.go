package saves

import (
	"context"
	"sync"

	"github.com/overtime-server/overtime/cluster/internal/storage/progress/database"
)

// batchWriters is how many writes of one list run at once, if the database takes batches.
const batchWriters = 16

// inBatches writes a list, and returns what is left of it. Writes with a player in common keep their order, and none
// begins after a failure.
func inBatches[T any](ctx context.Context, s *Service, list []T, players func(T) []string,
	write func(context.Context, T) error) (left []T) {
	owners := func(x T) (ids []string) {
		for _, id := range players(x) {
			ids = append(ids, s.players.Owner(id))
		}
		return ids
	}
	width := 1
	if s.db.Width() > 1 {
		ctx, width = database.Batched(ctx), batchWriters
	}
	for len(list) > 0 && len(left) == 0 {
		errs := make([]error, independent(list[:min(len(list), width)], owners))
		var work sync.WaitGroup
		for i := 1; i < len(errs); i++ {
			work.Go(func() { errs[i] = write(ctx, list[i]) })
		}
		errs[0] = write(ctx, list[0])
		work.Wait()
		for i, err := range errs {
			if err != nil {
				left = append(left, list[i])
			}
		}
		list = list[len(errs):]
	}
	return append(left, list...)
}

// independent returns how many of the first writes have no player in common, so that their order does not matter.
func independent[T any](list []T, players func(T) []string) int {
	seen := map[string]int{}
	for i, w := range list {
		for _, id := range players(w) {
			if earlier, ok := seen[id]; ok && earlier != i {
				return i
			}
			seen[id] = i
		}
	}
	return len(list)
}
