using System;
using System.Collections.Generic;
using Overtime;

/// <summary>The times of redundant connections, which are too long for the conformance suite.</summary>
internal static class LossTests
{
    private static void LossReplacesAPendingDial(Action<bool, string> check)
    {
        double now = 0;
        var sockets = new List<ScriptedSocket>();
        using var s = new ScriptedMatch(options =>
        {
            var create = options.CreateSocket;
            options.Now = () => now;
            options.CreateSocket = url =>
            {
                sockets.Add((ScriptedSocket)create(url));
                if (sockets.Count > 1) sockets[^1].State = SocketState.Connecting;
                return sockets[^1];
            };
        });
        s.Play(1);
        for (; now < 0.5; now += 0.01) s.Match.Poll();
        check(sockets.Count == 2 && s.Match.Status.Phase == Phase.Playing, "a dial begins beside a silent connection");
        sockets[0].State = SocketState.Closed;
        for (; now < 0.6; now += 0.01) s.Match.Poll();
        check(sockets.Count == 3, "the end of that connection causes a new dial");
    }

    public static void Run(Action<bool, string> check)
    {
        LossReplacesAPendingDial(check);
        var policy = new LossPolicy();
        Stall(policy, 0);
        Stall(policy, 31);
        check(!policy.IsWanted(32), "stalls that are 31 s apart open no redundant connections");
        Stall(policy, 60);
        check(policy.IsWanted(61) && policy.IsWanted(120) && !policy.IsWanted(121), "they close after a calm minute");
        var next = new LossPolicy();
        next.Inherit(policy, 70);
        check(next.IsWanted(70) && !next.IsWanted(121), "they outlast a reconnect");
        var last = new LossPolicy();
        next.BackOff(80);
        last.Inherit(next, 82);
        check(last.IsWanted(82), "and a failover that closes them before the main connection");
        next.NoteFrame(81, 1, 1, 0.03);
        last.Inherit(next, 82);
        check(!last.IsWanted(82), "but not a failure of their own");

        double now = 200;
        foreach (double rest in new[] { 20, 80, 320, 1280, 1800, 1800 })
        {
            policy.BackOff(now);
            now += rest;
            Stall(policy, now - 3);
            Stall(policy, now - 2);
            check(!policy.IsWanted(now - 1) && policy.IsWanted(now), $"after a failure they rest for {rest} s");
        }

        var order = new Reorder();
        order.Copied(2, new byte[] { 1, 0, 22, 1, 0, 33, 9, 0, 44 });
        order.Copied(257, new byte[] { 1, 0, 55 });
        bool waits = !order.TryTake(out _) && order.Direct();
        bool follows = order.TryTake(out var two) && two[0] == 22 && order.TryTake(out var three) && three[0] == 33;
        bool once = !order.TryTake(out _) && order.CopiesAhead && !order.Direct() && !order.Direct() && order.Direct();
        check(waits && follows && once, "copies wait for a gap to be filled, and each message is taken once");
    }

    private static void Stall(LossPolicy policy, double at)
    {
        policy.NoteFrame(at, 10, 1, 0.033);
        policy.NoteFrame(at + 0.2, 11, 1, 0.033);
        policy.NoteFrame(at + 0.2, 12, 1, 0.033);
    }
}
