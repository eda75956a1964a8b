using System;
using Overtime;

internal static class TimelineTests
{
    /// <summary>The frames of half a second arrive at once.</summary>
    public static void Run(Action<bool, string> check)
    {
        var timeline = new Timeline(30, 1);
        double lag = 0;
        for (uint tick = 1, arrived = 0; tick < 300; tick++)
        {
            while (tick is < 100 or > 115 && arrived < tick) timeline.Arrived(++arrived, tick / 30.0);
            timeline.Advance(tick / 30.0);
            lag = Math.Max(lag, tick - timeline.Tick);
        }
        check(lag < 5, $"after a stall, the screen is at most {lag:F1} ticks behind");
    }
}
