package develop

import (
	"context"
	"errors"
	"slices"

	"github.com/overtime-server/overtime/cmd/overtime/internal/enginerules"
	"github.com/overtime-server/overtime/cmd/overtime/internal/engines"
)

// background runs one job at a time, and only its method wait blocks. It belongs to one goroutine.
type background struct {
	stop context.CancelFunc
	done chan struct{} // closed when the last job has returned
}

// start cancels the last job, and runs another once that has returned.
func (b *background) start(ctx context.Context, job func(context.Context)) {
	b.cancel()
	last, done := *b, make(chan struct{})
	ctx, b.stop = context.WithCancel(ctx)
	b.done = done
	go func() {
		defer close(done)
		last.wait()
		if ctx.Err() == nil {
			job(ctx)
		}
	}()
}

func (b *background) cancel() {
	if b.stop != nil {
		b.stop()
	}
}

func (b *background) wait() {
	if b.done != nil {
		<-b.done
	}
}

// typesWithRules returns the generated types in the projects to which "overtime client" has added the game's logic.
// Other projects must not get it: Unity reloads its scripts whenever a library changes.
func typesWithRules(roots []string) (csharp, godot []engines.Generated) {
	for _, root := range roots {
		for _, f := range engines.FindGenerated(root) {
			if f.Lang == engines.Unity.Lang && enginerules.HasLibrary(f.Path, f.Game) {
				csharp = append(csharp, f)
			} else if f.Lang == engines.Godot.Lang && enginerules.ProjectWithExtension(f.Path, f.Game) != "" {
				godot = append(godot, f)
			}
		}
	}
	return csharp, godot
}

// rewriteRules updates the games' logic in C# projects, and then in Godot projects. Those get a quick build first, and
// then an optimized one.
func (d *developer) rewriteRules(ctx context.Context) {
	csharp, godot := typesWithRules(clientRoots(d.Project))
	if csharp == nil && godot == nil || d.Project.Script { // engines predict only games in Go
		return
	}
	report := func(err error) {
		if err != nil && ctx.Err() == nil {
			d.say("", "prediction in engine projects is out of date: %v", err)
		}
	}
	translator, err := enginerules.NewTranslator(ctx, d.Project)
	if err != nil {
		report(err)
		return
	}
	var quick []engines.Generated
	for _, f := range slices.Concat(csharp, godot) {
		err := d.rewriteRulesOf(ctx, translator, f, enginerules.Build{Quick: true, Interim: true})
		report(err)
		if err == nil && f.Lang == engines.Godot.Lang {
			quick = append(quick, f)
		}
	}
	for _, f := range quick {
		report(d.rewriteRulesOf(ctx, translator, f, enginerules.Build{}))
	}
}

func (d *developer) rewriteRulesOf(ctx context.Context, t *enginerules.Translator, types engines.Generated,
	build enginerules.Build,
) error {
	say := func(format string, args ...any) { d.say("", format, args...) }
	rules, err := t.Rules(ctx, types.Game)
	switch {
	case ctx.Err() != nil:
		return ctx.Err()
	case errors.Is(err, enginerules.ErrNotPredicted): // it may be a game of another program
		return nil
	case err != nil:
		return err
	case types.Lang == engines.Godot.Lang:
		if project := enginerules.ProjectWithExtension(types.Path, types.Game); project != "" {
			return rules.WriteExtension(ctx, project, build, say)
		}
		return nil
	}
	changed, err := rules.WriteLibrary(types.Path)
	if changed {
		say("wrote %s", enginerules.LibraryPath(types.Path, types.Game))
	}
	return err
}
