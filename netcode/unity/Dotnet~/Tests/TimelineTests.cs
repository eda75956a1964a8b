using System;
using Overtime;

internal static class TimelineTests
{
    /// <summary>Four frames are held up for half a second, and the server leaves out the following ones.</summary>
    public static void Run(Action<bool, string> check)
    {
        var timeline = new Timeline(30, 1);
        double lag = 0;
        for (uint tick = 1, arrived = 0; tick < 300; tick++)
        {
            uint sent = tick is < 100 or > 118 ? tick : tick > 115 ? 103u : 0;
            if (tick == 119) arrived = 118;
            while (arrived < sent) timeline.Arrived(++arrived, tick / 30.0);
            timeline.Advance(tick / 30.0);
            if (tick > 118) lag = Math.Max(lag, tick - timeline.Tick);
        }
        check(lag < 3, $"after a stall, the screen is at most {lag:F1} ticks behind");
    }
}
