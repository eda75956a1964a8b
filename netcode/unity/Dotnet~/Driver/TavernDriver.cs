using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using Overtime;

/// <summary>The part of the driver that uses the generated types of the game tavern.</summary>
internal sealed class TavernDriver
{
    private const int SubscribeAt = 10; // the move

    private readonly Action<string, string> emit;
    private readonly Tavern.State? screen;
    private bool isSubscribed;

    public TavernDriver(Match match, string feature, Action<string, string> emit)
    {
        this.emit = emit;
        if (feature == "typed-rows") FollowRows(match);
        if (feature != "tree") return;
        screen = Tavern.State.Of(match);
        screen.Predict((me, _, input) =>
        {
            me.Pos.X += input.X * 10;
            me.Purse!.Spent += input.X * 10;
        });
        Tavern.State latest = Tavern.State.Latest(match);
        var calls = new Tavern.Calls(match);
        match.Ticked += _ =>
        {
            if (!isSubscribed && latest.Moves >= SubscribeAt)
            {
                Subscribe(latest);
                Buy(calls, 2);
                Buy(calls, -1);
            }
            Print("tree", latest);
        };
    }

    public void Draw()
    {
        if (screen != null) Print("tree-draw", screen);
    }

    /// <summary>Sends texts, each of which is a list of code points.</summary>
    public void Say(Match match, List<object?> texts)
    {
        var calls = new Tavern.Calls(match);
        match.Ticked += _ =>
        {
            foreach (List<object?>? codes in texts)
            {
                string text = string.Concat(codes!.Select(code => char.ConvertFromUtf32((int)(double)code!)));
                PrintReply(calls.SayAsync(new Tavern.Line { Text = text }));
            }
            texts.Clear();
        };
    }

    private void Buy(Tavern.Calls calls, int count) => PrintReply(calls.BuyAsync(new Tavern.Buy { Count = count }));

    private void PrintReply<T>(Task<T> call) => call.ContinueWith(
        reply => emit("reply", "\"text\":" + Json.Quote(reply.Exception?.InnerException?.Message ?? $"{reply.Result}")),
        TaskContinuationOptions.ExecuteSynchronously);

    private void Print(string name, Tavern.State state)
    {
        if (state.IsLoaded) emit(name, $"\"player\":{state.Me?.Number ?? 0},\"state\":{state}");
    }

    private void Event(string name, string path, object? key, object? value, object? old = null)
    {
        static string Format(object? x) => x is string text ? Json.Quote(text) : $"{x ?? "null"}".ToLowerInvariant();
        emit(name, $"\"path\":\"{path}\",\"key\":{Format(key)},\"value\":{Format(value)},\"old\":{Format(old)}");
    }

    private void Subscribe(Tavern.State state)
    {
        isSubscribed = true;
        state.Log.ItemAdded += (line, i) => Event("tree-add", "log", i, line);
        state.Log.ItemRemoved += (line, i) => Event("tree-remove", "log", i, line);
        state.BossChanged += (boss, old) => Event("tree-change", "boss", null, boss != null, old != null);
        state.Players.ItemRemoved += (p, i) => Event("tree-remove", "players", i, p.Number);
        state.Players.ItemAdded += (p, index) =>
        {
            Event("tree-add", "players", index, p.Number);
            p.GoldChanged += (gold, old) => Event("tree-change", $"gold {p.Number}", null, gold, old);
            p.Inventory.ItemAdded += (item, i) => Event("tree-add", $"inventory {p.Number}", i, item.Id);
            p.Inventory.ItemRemoved += (item, i) => Event("tree-remove", $"inventory {p.Number}", i, item.Id);
            p.Stats.ItemAdded += (value, key) => Event("tree-add", $"stats {p.Number}", key, value);
            p.Stats.ItemRemoved += (value, key) => Event("tree-remove", $"stats {p.Number}", key, value);
        };
    }

    private void FollowRows(Match match)
    {
        var (roots, players, parts) =
            (match.Rows<Tavern.StateRow>(), match.Rows<Tavern.PlayersRow>(), match.Rows<Tavern.PlayersPart1Row>());
        var (bosses, boards) = (match.Rows<Tavern.BossRow>(), match.Rows<Tavern.Board9Row>());
        match.Ticked += _ =>
        {
            var me = Newest(players).First(p => p.Number == match.Player);
            string secret = Newest(parts).First(part => part.Key == me.Key).Secret;
            string hp = Newest(bosses).Select(boss => $"{boss.Hp}").FirstOrDefault() ?? "null";
            emit("typed-rows", FormattableString.Invariant(
                $"\"state\":{{\"moves\":{Newest(roots).First().Moves},\"y\":{me.PosY},\"hp\":{hp},") +
                $"\"secret\":{Json.Quote(secret)},\"cell\":{Newest(boards).First().Value4}}}");
        };
    }

    private static IEnumerable<T> Newest<T>(Rows<T> rows)
        where T : struct, IRow
    {
        foreach (T row in rows.Latest) yield return row;
    }
}
