using System;
using Overtime;

internal static class TimelineTests
{
    public static void Run(Action<bool, string> check)
    {
        foreach (var (held, limit) in new[] { (4u, 3), (10u, 5), (16u, 5) })
        {
            double lag = LagAfterStall(held);
            check(lag < limit, $"after a stall that holds {held} frames, the screen is at most {lag:F1} ticks behind");
        }
        check(TicksUntilBehindSlowerFrames() <= 10, "the screen goes back when frames keep coming later");
        double loading = LagAfterSlowStart(isPolled: false, from: 1), stalled = LagAfterSlowStart(true, from: 5);
        check(loading < 2.5, $"at 10 Hz, the screen is at most {loading:F1} ticks behind after a long poll");
        check(stalled < 2.5, $"at 10 Hz, the screen is at most {stalled:F1} ticks behind 4 s after a stall");
        check(LagAfterServerStall() is > 0 and < 2.5, "the screen follows at once a server that has lost 3 s");
    }

    private static double LagAfterServerStall()
    {
        var timeline = new Timeline(10, 1);
        for (uint tick = 1; tick <= 51; tick++)
        {
            double now = (tick / 10.0) + (tick > 50 ? 3 : 0);
            timeline.Arrived(tick, now);
            timeline.Advance(now);
        }
        return 51 - timeline.Tick;
    }

    /// <summary>
    /// No frame is read from 0.3 to 0.9 s, because of the program or the network. Returns the most from a second on.
    /// </summary>
    private static double LagAfterSlowStart(bool isPolled, int from)
    {
        var timeline = new Timeline(10, 1);
        double lag = 0;
        for (uint poll = 6, arrived = 0; poll < 600; poll++)
        {
            bool isHeld = poll is >= 18 and < 54;
            while (!isHeld && arrived < poll / 6) timeline.Arrived(++arrived, poll / 60.0);
            if (isPolled || !isHeld) timeline.Advance(poll / 60.0);
            if (poll >= from * 60) lag = Math.Max(lag, (poll / 6.0) - timeline.Tick);
        }
        return lag;
    }

    /// <summary>Some frames are held up for half a second, and the server leaves out the following ones.</summary>
    private static double LagAfterStall(uint held)
    {
        var timeline = new Timeline(30, 1);
        double lag = 0;
        for (uint tick = 1, arrived = 0; tick < 300; tick++)
        {
            uint sent = tick is < 100 or > 118 ? tick : tick > 115 ? 99 + held : 0;
            if (tick == 119) arrived = 118;
            while (arrived < sent) timeline.Arrived(++arrived, tick / 30.0);
            timeline.Advance(tick / 30.0);
            if (tick > 118) lag = Math.Max(lag, tick - timeline.Tick);
        }
        return lag;
    }

    /// <summary>From the tick 100 on, each frame takes seven ticks longer.</summary>
    private static uint TicksUntilBehindSlowerFrames()
    {
        var timeline = new Timeline(30, 1);
        uint tick = 0;
        while (++tick < 107 || timeline.Tick > tick - 7)
        {
            if (tick is < 100 or >= 107) timeline.Arrived(tick < 100 ? tick : tick - 7, tick / 30.0);
            timeline.Advance(tick / 30.0);
        }
        return tick - 107;
    }
}
