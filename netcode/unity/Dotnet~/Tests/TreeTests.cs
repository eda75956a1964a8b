using System;
using System.Diagnostics;
using System.IO;
using System.Linq;
using Overtime;

/// <summary>What the conformance suite cannot see of the tree of the state.</summary>
internal static class TreeTests
{
    private const int WarmUpTicks = 60;

    public static void Run(string folder, Action<bool, string> check)
    {
        Trace.Step[] steps = Trace.Read(Directory.GetFiles(folder).Order().First());
        double bytes = Measure(steps).Bytes;
        check(bytes == 0, $"a frame of two trees in which only numbers change allocates {bytes} bytes");
        OpensLate(steps, check);
        OutlivesHandlers(steps, check);
        OutlivesLayout(steps, Trace.Read(Path.Combine(folder, "../bench/1-16-moving.json")), check);

        string fleet = File.ReadAllText("cluster/internal/tools/rowtypes/testdata/fleet.json");
        string? mistake = Fleet.State.CheckSteps(fleet, (s, _, input) =>
        {
            (s.X, s.Aim, s.Alive) = (s.X + (input.Thrust / 4), 1, input.Lock);
            (s.Mass, s.Fuel, s.Gold, s.Seed) = (-s.Mass, s.Fuel * -1.25, s.Gold + (1L << 31), s.Seed + (1UL << 31));
        });
        check(mistake == null, $"an element reads and writes every encoding {mistake}");
        check(Fleet.State.CheckSteps(fleet, (_, _, _) => { }) != null, "a wrong step for an element is found out");
        string drones = File.ReadAllText("cluster/internal/tools/rowtypes/testdata/drones.json");
        mistake = Drones.State.CheckSteps(drones, (d, _, input) =>
        {
            d.Position = new(d.Position.Z + input.Drift.X, d.Rotation.Y * d.Rotation.Y, input.Look.Z);
            (d.Rotation, d.Goal) = (input.Look, input.Goal);
        });
        check(mistake == null, $"an element reads and writes vectors and rotations {mistake}");
        Controls wide = Drones.Input(look: System.Numerics.Quaternion.Identity, goal: new(0, -1));
        check((wide[5], wide[6], wide[8]) == (0, 32767, -32767), "vectors and rotations are input");
        var state = new Tavern.State { Phase = Tavern.Phase.Over, Mood = Tavern.Mood.Rowdy };
        check((int)state.Phase == 2 && state.Mood == "rowdy", "constants of the game become enums");
    }

    /// <summary>Plays a trace with both trees, events and prediction. See <see cref="Benchmark.Measure"/>.</summary>
    public static (double Frame, double Bytes, double Join) Measure(Trace.Step[] steps)
    {
        using var trace = new Trace();
        double sum = 0;
        foreach (Tavern.State state in new[] { Tavern.State.Of(trace.Match), Tavern.State.Latest(trace.Match) })
        {
            state.Changed += () => sum++;
            state.Board.ItemChanged += (value, _, _) => sum += value;
            state.Players.ItemAdded += (player, _) => player.GoldChanged += (gold, _) => sum += gold;
            state.Props.ItemAdded += (prop, _) => prop.Changed += () => sum += prop.X;
        }
        Tavern.State.Of(trace.Match).Predict((me, _, _) => me.Pos.X += 3);
        trace.Reconnect(trace.Match.Poll);

        (long start, long allocated, double join) = (Stopwatch.GetTimestamp(), 0, 0);
        for (int i = 0; i < steps.Length; i++)
        {
            if (i == 1) join = Stopwatch.GetElapsedTime(start).TotalMilliseconds;
            if (i == WarmUpTicks) (start, allocated) = (Stopwatch.GetTimestamp(), Benchmark.Allocated());
            Play(trace, steps[i]);
            foreach (Tavern.PlayerState player in Tavern.State.Of(trace.Match).Players) sum += player.Pos.X;
        }
        double frames = 2 * (steps.Length - WarmUpTicks), time = Stopwatch.GetElapsedTime(start).TotalMicroseconds;
        double bytes = (Benchmark.Allocated() - allocated) / frames;
        if (Tavern.State.Latest(trace.Match).Moves != steps.Length || !(Tavern.State.Of(trace.Match).Me?.Pos.X > 0))
            throw new InvalidDataException("the trees did not follow the trace");
        return (time / frames, bytes, join);
    }

    private static void Play(Trace trace, Trace.Step step)
    {
        trace.Deliver(step);
        for (int frame = 0; frame < 2; frame++, trace.Now += 1 / 61.0) trace.Match.Poll();
    }

    private static void OutlivesLayout(Trace.Step[] steps, Trace.Step[] other, Action<bool, string> check)
    {
        using var trace = new Trace();
        Tavern.State state = Tavern.State.Of(trace.Match);
        var (added, removed) = (0, 0);
        state.Props.ItemAdded += (_, _) => added++;
        state.Props.ItemRemoved += (prop, _) => removed += prop.IsRemoved ? 1 : 0;
        foreach (Trace.Step[] layout in new[] { steps, other, steps })
        {
            trace.Reconnect(trace.Match.Poll);
            foreach (Trace.Step step in layout[..5]) Play(trace, step);
        }
        check((added, removed, state.Props.Count) == (4200, 2100, 2100) && state.Me == state.Players.Single(),
            $"after other field tables, a tree has replaced {removed} elements");
    }

    private static void OutlivesHandlers(Trace.Step[] steps, Action<bool, string> check)
    {
        var (thrown, heard) = (0, new int[4]);
        using var trace = new Trace(_ => thrown++);
        static void Throw() => throw new InvalidDataException();
        Tavern.State state = Tavern.State.Latest(trace.Match);
        Rows<Tavern.PlayersRow> rows = trace.Match.Rows<Tavern.PlayersRow>();
        foreach (Action<int> handle in new Action<int>[] { _ => Throw(), i => heard[i]++ })
        {
            state.Players.ItemAdded += (_, _) => handle(0);
            state.Changed += () => handle(1);
            rows.Added += _ => handle(2);
            trace.Match.Welcomed += _ => handle(3);
        }
        trace.Reconnect(trace.Match.Poll);
        Play(trace, steps[0]);
        check(thrown == 4 && heard.All(n => n == 1), $"after {thrown} handlers have thrown, the next ones are called");
    }

    private static void OpensLate(Trace.Step[] steps, Action<bool, string> check)
    {
        using var trace = new Trace();
        trace.Reconnect(trace.Match.Poll);
        foreach (Trace.Step step in steps[..10]) Play(trace, step);
        Tavern.State state = Tavern.State.Of(trace.Match);
        check(state.IsLoaded && state.Props.Count == 2100 && state.Me == state.Players[0],
            "a tree that is opened during a match is complete at once");
        int changed = 0;
        foreach (Tavern.PropState prop in state.Props) prop.Changed += () => changed++;
        Play(trace, steps[10]);
        check(changed == 2 * 100, $"{changed} changes are reported for 100 moving elements in two frames");
        try
        {
            state.Me!.Gold = 1;
            check(false, "a game can set the state");
        }
        catch (InvalidOperationException e)
        {
            check(true, $"a game cannot set the state: {e.Message}");
        }
    }
}
