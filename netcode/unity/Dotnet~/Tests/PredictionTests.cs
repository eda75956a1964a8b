using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Reflection;
using System.Reflection.Emit;
using Overtime;

internal static class PredictionTests
{
    public static void Run(string traces, Action<bool, string> check)
    {
        StepsRunOnlyForNewTicks(traces, check);
        SilentServerIsReported(check);
        var answer = new ModuleAnswer(new[] { 4, 0x6c6c6162, 1, 3, 2, 0, 0x3ff80000, 0, 0x3fe00000 });
        string text = new CorrectionFigures(ref answer).ToString();
        check(text == "ball (others): count 3, teleports 2, total 1.5, largest 0.5", "corrections print as " + text);
    }

    private static void StepsRunOnlyForNewTicks(string traces, Action<bool, string> check)
    {
        using var trace = new Trace();
        int steps = 0;
        Rows things = trace.Match.Rows("thing");
        things.Predict(row => row["n"] != 0, (_, _, _) => steps++);
        trace.Reconnect(trace.Match.Poll);
        foreach (Trace.Step step in Trace.Read(Path.Combine(traces, "bench", "1-16-moving.json"))[..10])
        {
            trace.Deliver(step);
            trace.Match.Poll();
            _ = things.Count; // rows are drawn only once the game reads them
        }
        double first = trace.Match.InputTick!.Value;
        steps = 0;
        const int Frames = 20;
        for (int i = 0; i < Frames; i++)
        {
            trace.Now += 0.01;
            trace.Match.Poll();
        }
        int ticks = (int)trace.Match.InputTick!.Value - (int)first;
        check(ticks > 2 && steps == Frames + ticks, $"{Frames} frames with {ticks} new ticks take {steps} steps");
    }

    private static void SilentServerIsReported(Action<bool, string> check)
    {
        var library = AssemblyBuilder.DefineDynamicAssembly(
            new AssemblyName("Overtime.Rules.shipped"), AssemblyBuilderAccess.Run);
        library.DefineDynamicModule("code").DefineType("OvertimeRules1").CreateType();
        foreach (var (game, enabled, want) in new[] { ("shipped", true, 1), ("shipped", false, 0), ("other", true, 0) })
        {
            var warnings = new List<string>();
            using var s = new ScriptedMatch(options => options.OnWarning = warnings.Add, game);
            s.Match.Prediction.Enabled = enabled;
            s.Play(3);
            s.Reconnect(1, 0);
            s.Play(3);
            int got = warnings.Count(w => w.Contains("the server does not offer it", StringComparison.Ordinal));
            check(got == want, $"a server without prediction causes {got} warnings for {game}, enabled: {enabled}");
        }
        GC.KeepAlive(library);
    }
}
