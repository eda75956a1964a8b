// Replays traces through the games' libraries, and compares every answer: Replay RUNS GAME.trace...
// The time is the sum of each call's fastest run. .ci/engines-rules runs it on .NET and on Mono.
#nullable enable
using System;
using System.Collections.Generic;
using System.Globalization;
using System.IO;
using System.Threading;
using Overtime;

internal static class Replay
{
    private static void Main(string[] args)
    {
        Check(RulesModule.Open("no-such-game") == null && RulesModule.Open("../a, b") == null, "found a missing game");
        var game = new Thread(() =>
        {
            for (int i = 1; i < args.Length; i++) Run(args[i], int.Parse(args[0], CultureInfo.InvariantCulture));
        }, 512 << 10); // the stack of a thread on a phone
        game.Start();
        game.Join();
    }

    private static void Run(string file, int runs)
    {
        string game = Path.GetFileNameWithoutExtension(file);
        var lists = Read(file);
        var best = new double[lists.Count / 3];
        var began = DateTime.UtcNow; // Stopwatch would need more of Mono's libraries compiled ahead of time
        RulesModule.Prepare(game);
        using var bystander = Open(game);
        double ready = (DateTime.UtcNow - began).TotalSeconds, total = 0;
        for (int run = 0; run < runs; run++)
        {
            var module = Open(game);
            for (int i = 0; i < best.Length; i++)
            {
                string expected = new(Array.ConvertAll(lists[3 * i + 2], c => (char)c));
                long compiled = CompiledHere();
                began = DateTime.UtcNow;
                var answer = module.Exchange(lists[3 * i], lists[3 * i].Length);
                best[i] = Math.Min((DateTime.UtcNow - began).TotalMilliseconds, run == 0 ? double.MaxValue : best[i]);
                compiled = CompiledHere() - compiled;
                Check(Equal(answer, lists[3 * i + 1]) && module.Ready == (expected.Length == 0) &&
                    (module.Failure ?? "").Contains(expected), $"{game}: call {i} differs. {module.Failure}");
                if (!module.Ready) module = Open(game);
                else Check(i == 0 || compiled == 0, $"{game}: call {i} waited for the JIT"); // 0 compiles Exchange
            }
            module.Dispose();
        }
        Check(Equal(bystander.Exchange(lists[0], lists[0].Length), lists[1]), $"{game}: another instance was harmed");
        foreach (double time in best) total += time;
        Console.WriteLine($"{game}: {best.Length} calls in {total:F1} ms, ready after {ready:F1} s");
    }

#if NET
    private static long CompiledHere() => System.Runtime.JitInfo.GetCompiledMethodCount(currentThread: true);
#else
    private static long CompiledHere() => 0; // Mono does not tell
#endif

    private static bool Equal(ReadOnlySpan<int> a, int[] b)
    {
        int i = 0;
        while (i < a.Length && i < b.Length && a[i] == b[i]) i++;
        return i == a.Length && i == b.Length;
    }

    private static RulesModule Open(string game)
    {
        var module = RulesModule.Open(game);
        Check(module != null, $"{game}: no library");
        while (!module!.Ready && module.Failure == null) Thread.Sleep(1);
        Check(module.Ready, $"{game}: {module.Failure}");
        return module;
    }

    private static List<int[]> Read(string file)
    {
        var lists = new List<int[]>();
        byte[] bytes = File.ReadAllBytes(file);
        for (int at = 0; at < bytes.Length;)
        {
            var list = new int[BitConverter.ToInt32(bytes, at)];
            Buffer.BlockCopy(bytes, at + 4, list, 0, 4 * list.Length);
            lists.Add(list);
            at += 4 + 4 * list.Length;
        }
        return lists;
    }

    private static void Check(bool ok, string otherwise)
    {
        if (ok) return;
        Console.Error.WriteLine(otherwise);
        Environment.Exit(1);
    }
}
