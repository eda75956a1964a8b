using System;
using System.Diagnostics;
using System.IO;
using System.Linq;
using Overtime;

/// <summary>
/// Measures Poll at two frames per tick, with interpolation, events and prediction. The time is that of the fastest of
/// several runs, without the first two seconds.
/// </summary>
internal static class Benchmark
{
    private const int WarmUpTicks = 60, MinRuns = 3;
    private const double SecondsPerTrace = 2;

    public static void Run(string folder)
    {
        Console.WriteLine($"{"C#",-36}{"us/frame",10}{"bytes/frame",13}{"ms/join",10}");
        Run(Path.Combine(folder, "bench"), steps => Measure(steps));
        Run(Path.Combine(folder, "trees"), TreeTests.Measure);
    }

    private static void Run(string folder, Func<Trace.Step[], (double, double, double)> measure)
    {
        foreach (string path in Directory.GetFiles(folder).Order())
        {
            Trace.Step[] steps = Trace.Read(path);
            (double Frame, double Bytes, double Join) best = (double.MaxValue, 0, double.MaxValue);
            var watch = Stopwatch.StartNew();
            for (int run = 0; run < MinRuns || watch.Elapsed.TotalSeconds < SecondsPerTrace; run++)
            {
                (double frame, double bytes, double join) = measure(steps);
                best = (Math.Min(best.Frame, frame), bytes, Math.Min(best.Join, join));
            }
            string name = Path.GetFileNameWithoutExtension(path)[2..];
            Console.WriteLine($"{name,-36}{best.Frame,10:F1}{best.Bytes,13:F0}{best.Join,10:F1}");
        }
    }

    /// <summary>Returns microseconds and allocated bytes per frame, and the milliseconds of the first tick.</summary>
    public static (double Frame, double Bytes, double Join) Measure(Trace.Step[] steps, Action? recognizing = null)
    {
        using var trace = new Trace();
        Match match = trace.Match;
        Rows[] lists = { match.Rows("thing"), match.Rows("tiles") };
        double sum = 0;
        foreach (Rows rows in lists)
        {
            rows.Added += row => sum += row[0];
            rows.Changed += row => sum += row[0];
            rows.Removed += row => sum += row[0];
            sum += rows.Count;
        }
        lists[0].Predict(
            row =>
            {
                recognizing?.Invoke();
                return row[0] == match.Player;
            },
            (row, _, _) => row[1] += 3);
        trace.Reconnect(match.Poll);

        (long start, long allocated, double join) = (Stopwatch.GetTimestamp(), 0, 0);
        for (int i = 0; i < steps.Length; i++)
        {
            if (i == 1) join = Stopwatch.GetElapsedTime(start).TotalMilliseconds;
            if (i == WarmUpTicks) (start, allocated) = (Stopwatch.GetTimestamp(), Allocated());
            trace.Deliver(steps[i]);
            for (int frame = 0; frame < 2; frame++, trace.Now += 1 / 61.0)
            {
                match.Poll();
                foreach (Rows rows in lists) sum += rows.Count > 0 ? rows[rows.Count - 1][0] + rows.Latest[0][0] : 0;
            }
        }
        double frames = 2 * (steps.Length - WarmUpTicks), time = Stopwatch.GetElapsedTime(start).TotalMicroseconds;
        if (match.Tick != steps.Length + 1000) throw new InvalidDataException("the client did not follow the trace");
        return (time / frames, (Allocated() - allocated) / frames, join);
    }

    public static long Allocated() => GC.GetAllocatedBytesForCurrentThread();
}
